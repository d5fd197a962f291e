/** The texts about imports and plans. */
import { language } from "../messages";

const count = (number: number, what: string) => `${number} ${what}${number === 1 ? "" : "s"}`;
/** So many passwords are named. */
const NAMED_MAX = 3;
const some = (names: string[]) => [...names].slice(0, NAMED_MAX).join(", ") + (names.length > NAMED_MAX ? ", …" : "");

const en = {
  imported: (nodes: number, services: number) =>
    `Imported ${count(nodes, "node")} and ${count(services, "service")}. The cluster stays in this browser.`,
  noTasks:
    "Where the tasks run is a guess: add the output of `docker inspect $(docker node ps -q $(docker node ls -q))`.",
  passwords: (names: string[]) => `Placeholders stand for its secret values, such as ${some(names)}.`,
  warnings: "The import warns:",
  notImported: "The cluster was not imported:",
  hasMistakes: "The imported cluster has errors. The editor shows them.",
  redact: "Open a redacted copy",

  offer: (files: string) => `See what deploying ${files} would do, before you press Enter.`,
  showPlan: "Show the plan",
  plan: "Plan…",
  planTitle: "What would this deployment do?",
  stack: "Stack",
  prune: "Remove services that the files lack (--prune)",
  planning: "Deploying to a copy of the cluster…",
  deploy: "Deploy…",
  saveReport: "Save the report",
};

export const ko: typeof en = {
  imported: (nodes, services) =>
    `노드 ${nodes}개와 서비스 ${services}개를 가져왔습니다. 클러스터 정보는 이 브라우저 밖으로 나가지 않습니다.`,
  noTasks:
    "태스크 위치는 추정한 것입니다. `docker inspect $(docker node ps -q $(docker node ls -q))` 출력을 추가하세요.",
  passwords: (names) => `비밀 값은 자리표시자로 바꿨습니다: ${some(names)} 등.`,
  warnings: "가져오기 경고:",
  notImported: "클러스터를 가져오지 못했습니다:",
  hasMistakes: "가져온 클러스터에 오류가 있습니다. 편집기에서 확인하세요.",
  redact: "이름과 값을 가린 복사본 열기",

  offer: (files) => `Enter를 누르기 전에 ${files} 배포 결과를 미리 볼 수 있습니다.`,
  showPlan: "계획 보기",
  plan: "계획…",
  planTitle: "이대로 배포하면?",
  stack: "스택",
  prune: "파일에 없는 서비스 삭제 (--prune)",
  planning: "클러스터 복사본에 배포하는 중…",
  deploy: "배포…",
  saveReport: "보고서 저장",
};

export const texts = language === "ko" ? ko : en;
