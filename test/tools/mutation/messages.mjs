// @ts-check

/** A Stryker plugin that leaves the text of messages alone. Which message is chosen still counts. */
export const strykerPlugins = [
  {
    kind: 'Ignore',
    name: 'messages',
    value: {
      /** @param {any} path a Babel `NodePath` */
      shouldIgnore(path) {
        const isMessage =
          (path.isCallExpression() && path.get('callee').matchesPattern('l10n.t')) ||
          (path.isNewExpression() && path.node.callee.name === 'Error');
        return isMessage ? 'Message text' : undefined;
      },
    },
  },
];
