/** The texts of the comparison of A and B. A first visit does not wait for them. */
import { language } from "../messages";

const en = {
  comparedSame: "Both are the same. Change something in one of them, and the outcome appears here.",
  comparedFirst: "The first differences",
  comparedPlaced: (task: string) => `Why ${task} goes elsewhere:`,
  comparedNothing: "No difference in the outcome.",
  comparedResults: (until: string) => `Outcome by ${until}`,
};

export const ko: typeof en = {
  comparedSame: "둘은 똑같습니다. 한쪽에서 무언가를 바꾸면 그 결과가 여기에 나옵니다.",
  comparedFirst: "처음 달라진 것",
  comparedPlaced: (task) => `${task} 배치가 달라진 이유:`,
  comparedNothing: "결과에는 차이가 없습니다.",
  comparedResults: (until) => `${until}까지의 결과`,
};

export const texts = language === "ko" ? ko : en;
