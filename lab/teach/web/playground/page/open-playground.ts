/** Opens the playground with a student's node, on top of the page that has the code. */
import type { Language } from '../../../../explain/story/text.ts';
import type { OwnNode } from '../guest/node-worker.ts';

interface PlaygroundOptions extends OwnNode {
  readonly language: Language;
  readonly showLine?: (line: number) => void;
}

export interface PlaygroundFrame extends HTMLIFrameElement {
  ownNode?: OwnNode & {
    readonly language: Language;
    readonly close: (line?: number) => void;
  };
}

/**
 * The code is handed to the frame directly. In a link, anybody could make the page run code of their own.
 * @param url the playground's page, which must have the same origin
 * @param ownNode its `showLine` is called if the user leaves by clicking on a source line
 */
export function openPlayground(url: string, { startWorker, showLine, ...ownNode }: PlaygroundOptions): void {
  const dialog = document.createElement('dialog');
  const frame: PlaygroundFrame = document.createElement('iframe');
  const workers: ReturnType<typeof startWorker>[] = [];
  const close = (): void => {
    for (const worker of workers) worker.terminate();
    dialog.close();
    dialog.remove();
  };
  frame.ownNode = {
    ...ownNode,
    startWorker() {
      const worker = startWorker();
      workers.push(worker);
      return worker;
    },
    close(line) {
      close();
      if (line !== undefined) showLine?.(line);
    },
  };
  frame.title = dialog.ariaLabel = ownNode.language === 'zh' ? 'Raft 演示页' : 'Raft playground';
  frame.src = url;
  frame.style.cssText = 'display:block;width:100%;height:100%;border:0';
  dialog.style.cssText = 'width:100%;height:100%;max-width:none;max-height:none;padding:0;border:0';
  frame.addEventListener('load', () => frame.contentWindow?.focus());
  dialog.addEventListener('close', close);
  dialog.append(frame);
  document.body.append(dialog);
  dialog.showModal();
}
