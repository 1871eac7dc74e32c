/** A webview's typed interface to the extension host. */
export interface ExtensionHost<FromPage, ToPage, State> {
  readonly post: (message: FromPage) => void;
  /** Returns the webview state that survives a window reload. */
  readonly savedState: () => State | undefined;
  readonly saveState: (state: State) => void;
  /** Also applies to a page that is still restoring its scroll position. */
  readonly scrollToTop: () => void;
  readonly listen: (receive: (message: ToPage) => void) => void;
}

interface VsCodeApi {
  postMessage(message: unknown): void;
  getState(): unknown;
  setState(state: unknown): void;
}
declare function acquireVsCodeApi(): VsCodeApi;

let sections: Readonly<Record<string, boolean>> = {};
let saveSections = (): void => {};

/** The sections that the user has opened or closed. They are saved with the webview's state. */
export const openSections = {
  get: (id: string): boolean | undefined => sections[id],
  set(id: string, isOpen: boolean): void {
    sections = { ...sections, [id]: isOpen };
    saveSections();
  },
};

/**
 * Connects a webview to the extension host. Call it only once per page. The window also receives
 * unrelated messages, so only those listed in `types` reach the listener.
 */
export function connectHost<FromPage, ToPage extends { readonly type: string }, State>(
  types: readonly ToPage['type'][],
): ExtensionHost<FromPage, ToPage, State> {
  const api = acquireVsCodeApi();
  const saved = (api.getState() ?? {}) as { scrolled?: number; sections?: typeof sections };
  let { scrolled = 0 } = saved;
  sections = saved.sections ?? {};
  const save = (state: unknown): void => api.setState({ ...(state as object), scrolled, sections });
  saveSections = () => save(api.getState());
  const cancelRestore = restoreScroll(scrolled, (now) => {
    scrolled = now;
    save(api.getState());
  });
  return {
    post: (message) => api.postMessage(message),
    savedState: () => api.getState() as State | undefined,
    saveState: save,
    scrollToTop() {
      cancelRestore();
      scrolled = 0;
      window.scrollTo(0, 0);
    },
    listen(receive) {
      window.addEventListener('message', ({ data }: MessageEvent<ToPage | undefined>) => {
        if (data !== undefined && types.includes(data.type)) receive(data);
      });
    },
  };
}

/**
 * Restores the scroll position once the page is tall enough. VS Code restores it on load, but the
 * page is still empty then. Returns a function that cancels this.
 */
function restoreScroll(position: number, save: (position: number) => void): () => void {
  const growing = new ResizeObserver(() => {
    const { scrollHeight, clientHeight } = document.documentElement;
    if (scrollHeight - clientHeight < position) return;
    growing.disconnect();
    window.scrollTo(0, position);
  });
  if (position > 0) growing.observe(document.body);
  document.addEventListener('scrollend', () => {
    growing.disconnect();
    save(Math.floor(window.scrollY));
  });
  return () => growing.disconnect();
}
