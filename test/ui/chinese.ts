import { copyFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { longIt } from '../tools/vitest/longIt';
import { checkLayout } from './support/layout';
import type { Scene } from './support/scene';
import type { Workbench } from './support/workbench';

const SERVICE = ['沙盒', 'dubbo', 'com.example.OrderService'];

/**
 * Requires a window that was opened in Chinese, in an untrusted folder. Leaves it in English and
 * trusted.
 */
export const chinese = (scene: () => Scene) =>
  describe('Chinese locale in an untrusted workspace', { tags: 'chinese' }, () => {
    let workbench: Workbench;

    beforeAll(() => {
      ({ workbench } = scene());
      return async () => {
        await workbench.page.addInitScript('delete globalThis._VSCODE_NLS_LANGUAGE');
        await workbench.reload();
      };
    });

    it("hides the workspace's connections, explains why, and offers a sandbox", async () => {
      const preset = { id: 'preset', name: 'Preset', connectString: '127.0.0.1:1' };
      await workbench.updateSettings({ 'zookeeperWorkbench.connections': [preset] });
      await workbench.statusItem('Restricted Mode').waitFor();
      await workbench.page.getByText('此文件夹设置中的连接在受限模式下会隐藏').waitFor();
      expect(await workbench.sideBar.rows()).toEqual([]);
      await workbench.sideBar.root.getByRole('button', { name: '启动沙盒' }).click();
      await workbench.statusItem('沙盒：已连接').waitFor();
      await workbench.page.locator('.getting-started-step').first().waitFor();
      await workbench.closeEditors();
    });

    longIt('shows the Sizes page in Chinese', async () => {
      await workbench.contextMenu(await workbench.rowByPath('沙盒', 'config'), '更多', '显示大小');
      await workbench.webview().getByRole('button', { name: '重新测量' }).waitFor();
      await checkLayout(workbench, 'sizes-zh');
      await workbench.closeEditors();
    });

    longIt('shows key movement on the ring page without text overflow', async () => {
      await workbench.expand(...SERVICE);
      const providers = await workbench.rowByPath(...SERVICE, 'providers');
      await workbench.contextMenu(providers, '显示哈希环');
      const page = workbench.webview();
      await page.getByRole('button', { name: '仅预览' }).first().click();
      await page.getByText('将迁移').first().waitFor();
      await page.locator('#key').fill('cart:777');
      await page.locator('h1', { hasText: 'cart:777' }).waitFor();
      await checkLayout(workbench, 'ring-zh');
    });

    it('shows the Health page in Chinese', async () => {
      await workbench.inlineAction(workbench.row('沙盒'), '显示健康状况');
      await workbench.webview().getByText('写入延迟', { exact: true }).first().waitFor();
      await checkLayout(workbench, 'health-zh');
    });

    longIt('shows the plan page in Chinese', async () => {
      const name = 'cache.zkplan.json';
      await copyFile(`test/sample/plans/${name}`, join(workbench.workspace, name));
      await workbench.openFile(name);
      const page = workbench.webview();
      await page.getByText(/增长空间不大/).waitFor();
      await page.locator('[data-tile="poolServers"]', { hasText: '服务器' }).waitFor();
      await checkLayout(workbench, 'plan-zh');
      await workbench.closeEditors();
      await rm(join(workbench.workspace, name));
    });

    it("shows the workspace's connections once the folder is trusted", async () => {
      await workbench.contextMenu(workbench.row('沙盒'), '停止沙盒');
      await workbench.page.getByRole('button', { name: '管理工作区信任' }).click();
      await workbench.page.getByRole('button', { name: 'Trust', exact: true }).click();
      await workbench.row('Preset').waitFor();
      await workbench.updateSettings({ 'zookeeperWorkbench.connections': [] });
      await workbench.row('Preset').waitFor({ state: 'detached' });
    });
  });
