import { deflateSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { holdsLikelySecret } from '../../../../../src/domain/znodes/values/secretValue';
import { zlibCodecs } from '../../../../../src/services/znodes/subtree/zlibCodecs';

const MYSQL = 'jdbc:mysql://db1:3306/shop?useSSL=false&allowPublicKeyRetrieval=true';
const FILLER = 'timeout=30\n'.repeat(200);

it.each([
  ['a secret name', '/db/password', 'x', true],
  ['an empty znode with a secret name', '/db/keys', '', false],
  ['a password in a name', `/dubbo/${encodeURIComponent('dubbo://ann:pw@host:1')}`, '', true],
  ['an ordinary value', '/db/pool', '20', false],
  ['a login on a line of its own', '/users', 'admin\nann:hunter2', true],
  ['a long file without secrets', '/conf', FILLER, false],
  ['a long file with a password', '/conf', `${FILLER}db.password = hunter2`, true],
  ['long JSON with a token', '/conf', JSON.stringify({ text: FILLER, apiToken: 'x' }), true],
  ['a long file with an empty password', '/conf', `db.password=\n${FILLER}`, false],
  ['a long file with a login in a URL', '/conf', `${FILLER}url=amqp://ann:hunter2@mq`, true],
  ['a private key', '/tls', `-----BEGIN PRIVATE KEY-----\n${'AAAA\n'.repeat(300)}`, true],
  ['a web token', '/a', `eyJhbGciOiJub25lIn0.eyJzdWIiOiJh${'a'.repeat(300)}.`, true],
  ['a long file with a web token', '/a', `${FILLER}x=eyJhbGciOiJub25lIn0.eyJzdWIiOiJh.`, true],
  ['a long file with an indented secret', '/a', `${FILLER}<password>\n  x</password>`, true],
  ['a schema', '/schema', '<uniqueKey>id</uniqueKey><tokenizer class="a"/>\n'.repeat(50), false],
  ['an address with switches', '/spring.datasource.url', MYSQL, false],
  ['a setting with that address', '/conf', `spring.datasource.url=${MYSQL}\npool=5`, false],
  ['a long file with that address', '/conf', `${FILLER}url=${MYSQL}`, false],
  ['that address with a password', '/conf', `${MYSQL}&password=hunter2`, true],
  ['a password that resembles a switch', '/conf', `${MYSQL}&password=true`, true],
  ['an ordinary hook', '/conf', 'https://ci.example.com/webhook', false],
])('judges %s', (_, path, value, isSecret) => {
  expect(holdsLikelySecret(path, Buffer.from(value), zlibCodecs)).toBe(isSecret);
});

it.each([
  '<name>javax.jdo.option.ConnectionPassword</name>\n<value>Zq7</value>',
  '<property name="password" value="Zq7"/>',
  '<password>Zq7</password>',
  '[{"name":"DB_PASSWORD","value":"Zq7"}]',
  '- name: DB_PASSWORD\n  value: Zq7',
  'password: >-\n  Zq7',
  'api-keys:\n  - Zq7',
  'api-keys:\n- Zq7',
  '{"tokens": ["Zq7"]}',
  'db.psw=Zq7',
  'requirepass Zq7',
  '  stats auth admin:Zq7',
  '  proxy_set_header Authorization "Bearer Zq7";',
  'masterauth Zq7',
  'stats auth      admin:Zq7',
  'requirepass\tZq7',
  'user admin insecure-password Zq7',
  'http-request set-header Authorization "Basic Zq7"',
  'backup=mysqldump -uroot -pZq7x db',
  String.raw`"amqp:\/\/ann:Zq7@mq"`,
  'cmd=mysql -uroot --password Zq7',
  'url=jdbc:oracle:thin:scott/Zq7@db:1521:x',
  'conn=root:Zq7@tcp(db:3306)/shop',
  '<password><![CDATA[Zq7]]></password>',
  JSON.stringify({ conf: JSON.stringify({ password: 'Zq7' }) }),
  '[users]\nadmin = Zq7, admin',
  'https://hooks.slack.com/services/T000/B000/Zq7',
  String.raw`"https:\/\/hooks.slack.com\/services\/T000\/B000\/Zq7"`,
  'https://discord.com/api/webhooks/1234/Zq7discord',
  'https://shop.webhook.office.com/webhookb2/Zq7teams',
  'https://prod-1.westus.logic.azure.com/workflows/a/invoke?sv=1.0&sig=Zq7',
  'https://open.feishu.cn/open-apis/bot/v2/hook/Zq7feishu',
  'https://oapi.dingtalk.com/robot/send?access_token=Zq7',
])('finds the secret in %j, in a short text and in a long one', (text) => {
  expect(holdsLikelySecret('/conf', Buffer.from(text), zlibCodecs)).toBe(true);
  expect(holdsLikelySecret('/conf', Buffer.from(FILLER + text), zlibCodecs)).toBe(true);
});

it.each([
  ['gzip', gzipSync('jdbc.password=Zq7'), true],
  ['zlib', deflateSync('jdbc.password=Zq7'), true],
  ['Latin-1', Buffer.from('# Größe\njdbc.password=Zq7', 'latin1'), true],
  ['GBK', Buffer.from('\xc3\xdc\xc2\xeb=Zq7', 'latin1'), true],
  ['ordinary gzip', gzipSync('pool=5'), false],
  ['ordinary Latin-1', Buffer.from('# Größe\npool=5', 'latin1'), false],
  ['binary data', Buffer.from('\0\xffpw\x01', 'latin1'), false],
])('judges the text in %s', (_, data, isSecret) => {
  expect(holdsLikelySecret('/conf', data, zlibCodecs)).toBe(isSecret);
});

// In quadratic time, each would take minutes.
it.each(['a', ' ', '\n', '://', 'name ', 'jdbc:', '<a', '[users]\n', ' --a', 'a:'])(
  'judges a megabyte of %j in linear time',
  (unit) => {
    const data = Buffer.alloc(1 << 20, unit);
    expect(holdsLikelySecret('/conf', data, zlibCodecs)).toBe(false);
  },
);
