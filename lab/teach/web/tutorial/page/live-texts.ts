/** The texts of the live cluster. It shares the others with the playground. */
import type { Locale } from '../protocol.ts';

const en = {
  title: 'Your cluster',
  client: 'client',
  waits: 'waits for the check',
  earlierCode: 'Running your last valid code.',
  hint: 'Five nodes run your code, and restart with each edit.',
  line: (number: number) => `Line ${number}`,
};

const zh: typeof en = {
  title: '你的集群',
  client: '客户端',
  waits: '等待检查',
  earlierCode: '正在运行最近一次有效的代码。',
  hint: '五个节点正在运行你的代码，每次修改后都会重启。',
  line: (number) => `第 ${number} 行`,
};

export const liveTexts: Readonly<Record<Locale, typeof en>> = { en, zh };
