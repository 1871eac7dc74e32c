/**
 * Libraries that place keys like a preset of another name, with the preset's default options. Each
 * is followed by the setting that this takes, and needs a recording in `clientPlacements.json`.
 */
const CLIENTS = new Map([
  ['libmemcached-modula', ['PHP Memcached default', 'pylibmc default']],
  ['libmemcached-ketama', ['PHP Memcached DISTRIBUTION_CONSISTENT', 'pylibmc ketama']],
  [
    'libmemcached-ketama-weighted',
    ['PHP Memcached OPT_LIBKETAMA_COMPATIBLE', 'pylibmc ketama_weighted'],
  ],
  ['kafka-murmur2', ['kafka-python', 'KafkaJS 2']],
  ['librdkafka-consistent', ['confluent-kafka-python']],
]);

/** Returns the client libraries under whose names a user may look for a preset. */
export const listClients = (preset: string): readonly string[] => CLIENTS.get(preset) ?? [];
