import type { Application } from './application';
import { bookKeeper } from './bookKeeper';
import { clickHouse } from './clickHouse/clickHouse';
import { curator } from './curator/curator';
import { dubbo } from './dubbo/dubbo';
import { hadoop } from './hadoop';
import { hbase } from './hbase';
import { kafka } from './kafka/kafka';
import { patroni } from './patroni/patroni';
import { pulsar } from './pulsar';
import { codis, druid, elasticJob, helix, motan } from './registries';
import { serverset } from './serverset';
import { solr } from './solr/solr';

/** The first match wins, so Curator's generic recipes and service format come last. */
export const APPLICATIONS: readonly Application[] = [
  solr,
  clickHouse,
  bookKeeper,
  kafka,
  hbase,
  patroni,
  hadoop,
  pulsar,
  dubbo,
  serverset,
  codis,
  helix,
  druid,
  motan,
  elasticJob,
  curator,
];
