import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import * as l10n from '../../src/base/l10n';
import { clauses, commaList, sentences } from '../../src/domain/common/joinText';
import { setLanguage, type Texts } from '../../src/domain/common/language';

const bundle = join(import.meta.dirname, '../../l10n/bundle.l10n.zh-cn.json');
const useChinese = () => setLanguage(JSON.parse(readFileSync(bundle, 'utf8')) as Texts);

afterEach(() => setLanguage({}));

it.each([
  ['沙盒', '沙盒健康状况'],
  ['prod', 'prod 健康状况'],
  ['生产 集群', '生产 集群健康状况'],
  ['/app/配置', '/app/配置 健康状况'],
])('keeps the space beside the value %s only if it needs one', (name, title) => {
  useChinese();
  expect(l10n.t('{0} Health', name)).toBe(title);
});

it('fills in named placeholders', () => {
  useChinese();
  expect(l10n.t('{share} to {servers}', { share: '全部', servers: 'zk1' })).toBe('全部迁往 zk1');
});

it('joins sentences, lists and clauses with Chinese punctuation', () => {
  useChinese();
  expect(sentences('上限为 60。', false, '预测：明天。', 'zk1 已停止。')).toBe(
    '上限为 60。预测：明天。zk1 已停止。',
  );
  expect(commaList([1, 2, 3])).toBe('1、2、3');
  expect(clauses(['甲', '乙'])).toBe('甲；乙');
});

it('leaves English alone, even around a Chinese name', () => {
  expect(l10n.t('{0} Health', '沙盒')).toBe('沙盒 Health');
  expect(sentences('One.', '', undefined, 'Two.')).toBe('One. Two.');
  expect(commaList([1, 2, 3])).toBe('1, 2, 3');
  expect(clauses(['a', 'b'])).toBe('a; b');
});
