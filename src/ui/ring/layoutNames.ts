import * as l10n from '@vscode/l10n';
import type { MembershipKind } from '../../domain/membership/kinds';

/** What people call the systems and forms in which servers register themselves. */
export const formatNames = (): Readonly<Record<MembershipKind, string>> => ({
  addressNames: l10n.t('Addresses as names'),
  json: 'JSON',
  curator: 'Apache Curator',
  dubbo: 'Apache Dubbo',
  sofaRpc: 'SOFARPC',
  serverset: 'ServerSet',
  kafka: 'Apache Kafka',
  solrLiveNodes: 'Apache Solr: live_nodes',
  solrState: 'Apache Solr: state.json',
  codisGroup: l10n.t('Codis: groups'),
  codisProxy: l10n.t('Codis: proxies'),
  hbase: 'Apache HBase',
  helix: l10n.t('Apache Helix: live instances'),
  helixConfig: l10n.t('Apache Helix: configured instances'),
  druid: 'Apache Druid',
  motan: 'Motan',
  elasticJob: 'ElasticJob',
});
