/** What the console says about its own machine. */
import { language } from "../messages";

const en = { isDown: (node: string) => `${node} is down. Go on at a manager that is up:` };
const ko: typeof en = { isDown: (node) => `${node} 노드가 중단되었습니다. 실행 중인 매니저에서 계속하세요:` };

export const texts = language === "ko" ? ko : en;
