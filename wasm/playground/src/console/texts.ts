/** What the console says about its own machine, and about its answers. */
import { completeWords, language } from "../messages";

// The console shows the tips of the core.
await completeWords();

const en = {
  isDown: (node: string) => `${node} is down. Go on at a manager that is up:`,
  isFromCopy: "This is the answer of an earlier moment. Your later lines are still there.",
};
const ko: typeof en = {
  isDown: (node) => `${node} 노드가 중단되었습니다. 실행 중인 매니저에서 계속하세요:`,
  isFromCopy: "이전 시점의 응답입니다. 나중에 입력한 명령은 그대로 있습니다.",
};

export const texts = language === "ko" ? ko : en;
