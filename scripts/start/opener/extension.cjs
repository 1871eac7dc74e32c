const { commands, Uri } = require('vscode');

/** Shows the ZooKeeper view, connects to the sample, and reveals a service that keeps changing. */
exports.activate = async () => {
  await commands.executeCommand('zookeeperWorkbench.connectionsView.focus');
  await commands.executeCommand('zookeeperWorkbench.connection.connect', {
    connectionId: 'sample',
  });
  const instance = Uri.parse('zk://sample/services/inventory/inventory-1');
  await commands.executeCommand('zookeeperWorkbench.znode.reveal', instance);
};
