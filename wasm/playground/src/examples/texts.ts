/** The texts of the search for an example. */
import { language } from "../messages";

const en = {
  hint: "quorum, rollback, health check…",
  count: (count: number): string =>
    count === 0 ? "No example has these words." : count === 1 ? "1 example" : `${count} examples`,
};

const ko: typeof en = {
  hint: "과반, 롤백, 헬스 체크…",
  count: (count) => (count === 0 ? "이 단어가 들어간 예제가 없습니다." : `예제 ${count}개`),
};

export const texts = language === "ko" ? ko : en;
