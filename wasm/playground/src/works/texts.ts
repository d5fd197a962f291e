/** The texts about pastes, files, editors, the browser's store and links. The first picture does not load them. */
import { language } from "../messages";

/** So many names of variables are listed. */
const NAMED_MAX = 6;
const shortList = (names: string[]) =>
  [...names].slice(0, NAMED_MAX).join(", ") + (names.length > NAMED_MAX ? ", …" : "");

const en = {
  placeholder: (word: string) => `Replace \`${word}\` and press Enter.`,
  skipped: (line: string) => `The lines from \`${line}\` on did not run; ↑ brings them back.`,
  demoRemoved: (service: string) =>
    `The demo had a service \`${service}\`. It was removed to make room for yours, with its client.`,
  unsaved: (file: string) =>
    `Your edit of \`${file}\` is not saved, so commands do not see it. Open its tab and press “Save the file”.`,
  takesTurns: (client: string) =>
    `The client \`${client}\` uses this port too, so your own requests may not alternate.`,
  pageRefused: (why: string) => `The page was not opened: ${why}`,
  noExample: (name: string) => `there is no example called ${name}`,
  hasVariants: "its cluster has `variants`; give it one without",
  noCluster: "its cluster cannot be simulated; `swarmlab run` says why",
  onlyInLessons: "No lesson is open. “Lessons” at the top of the page lists them.",

  tooLarge: (file: string, size: number, limit: number) =>
    `${file} was not read: it has ${size} MB, and the limit is ${limit} MB.`,
  tooMany: (file: string, count: number, limit: number) =>
    `${file} and the files after it were not read: the limit is ${count} files or ${limit} MB at once.`,
  unreadable: (file: string) => `${file} cannot be read.`,
  noText: (file: string) => `${file} was not read: it is not a text file, or it is UTF-16 without a byte order mark.`,
  wrongEncoding: (file: string, line: number, encoding: string) =>
    `${file} was not read: line ${line} is not text in ${encoding}. Save the file as UTF-8.`,
  notOpened: (file: string) => `${file} was not opened: the scenario has errors.`,
  notWritten: (file: string) => `${file} cannot be written on this node.`,
  noFiles: "Nothing was opened, because the folder has no files.",
  onlyWritten: (files: string[], node: string) =>
    `There is no stack file, scenario, page or output of \`docker inspect\` here, so these files were only written to ${node}: ${shortList(files)}.`,
  noObjects: (file: string) =>
    `${file} was not imported, because its list is empty. \`docker inspect\` has found no objects.`,
  dotEnv:
    "`docker stack deploy` does not fill in variables from .env, and neither does this page. State them under `environment` in a file named .swarmlab.yaml, and drop that too.",
  moreRefused: (count: number) => `${count} more were left out.`,

  doesNotRun: (service: string) =>
    `${service} does not run, even if nothing fails. The table shows it as if it started.`,

  editorLoading: "Loading the editor…",
  apply: "Run",
  applyAbout: "Run: play it from the beginning",
  applied: "Up to date",
  changed: "Changed",
  wrong: (count: number) => (count === 1 ? "1 error" : `${count} errors`),
  warned: (count: number) => (count === 1 ? "1 warning" : `${count} warnings`),
  openFile: "Open files",
  saved: "Saved",
  saveFile: "Save the file",
  deploy: "Deploy…",
  discard: "Discard",
  strayEdit: "An edit of another scenario was never run.",
  bringBack: "Bring it back",
  discardIt: "Discard it",

  linkDamaged:
    "This link cannot be opened, because it is incomplete or damaged. Some programs cut long links off, so ask for the whole link or for the file.",
  linkRefused: "This link cannot be opened, because its scenario has errors.",
  noSuchAddress: (name: string) =>
    `There is no example, page or lesson at “#${name}”. The list under the title has the examples.`,

  noWorks: "Whatever you type, paste or change is kept here. A lesson keeps its own lines.",
  aboutWorks: "Type into a name to change it. A deleted work can be brought back until you close this list.",
  workName: "The name of the work",
  openWork: "Open",
  deleteWork: "Delete",

  notKept: "Your latest work is not saved: the browser's storage is full or turned off.",
  saveToFile: "Save it to a file",
  deleteOldest: (title: string) => `Delete my oldest work, “${title}”`,

  shareCopied: "The link is in your clipboard. It holds the scenario, everything typed, and this moment.",
  shareLong: (length: number) =>
    `The link has ${length} characters, which some programs cut off. Saving the scenario is safer.`,
  shareFailed: "The clipboard is closed to this page. The link is in the address bar.",
  copyThis: (address: string) => `The clipboard is closed to this page. Copy the link from here: ${address}`,
  replaced: (names: string[]) => `Placeholders stand for the secret values of ${shortList(names)}.`,
  holdsValues: (names: string[]) => `Everyone who gets it can read the values of ${shortList(names)}.`,
  keepValues: "Keep the values",
  copyWithValues: "Copy it with the values",
  saveWithValues: "Save it with the values",
  embed: "Embed in a page",
  figure: "Only picture and sentence",
  embedCode: "The HTML to embed",
  embedCopied: "This HTML is in your clipboard. Paste it into a blog post or a slide.",
  embedFailed: "Copy this HTML into a blog post or a slide.",
  openWhole: "Open in swarmlab",

  fileAbout:
    "One file holds the whole playground, and starts with what is open now. It opens by a double click, offline.",
  download: "Download the HTML file",
  downloadWithValues: "Download it with the values",
  filePreparing: "Preparing the file…",
  fileSaved: "The file is ready. Send it from your downloads.",
  fileFailed: "The file could not be fetched from the server. Check your connection, and try again.",
  lostWithTab:
    "Your latest changes were not kept. They held values of variables or secrets, which other local files could read in the browser's storage.",
  onlyInTab: (names: string[]) =>
    `This work is lost when you close or reload the tab. It holds the values of ${shortList(names)}, which other local files could read in the browser's storage.`,
};

export const ko: typeof en = {
  placeholder: (word) => `\`${word}\` 부분을 바꾸고 Enter를 누르세요.`,
  skipped: (line) => `\`${line}\` 줄부터는 실행하지 않았습니다. ↑ 키로 다시 불러올 수 있습니다.`,
  unsaved: (file) =>
    `\`${file}\`의 수정 내용이 저장되지 않아 명령에 반영되지 않습니다. 그 탭을 열고 파일을 저장하세요.`,
  takesTurns: (client) => `클라이언트 \`${client}\`도 이 포트를 쓰므로, 직접 보낸 요청은 번갈아 가지 않을 수 있습니다.`,
  pageRefused: (why) => `문서를 열지 못했습니다: ${why}`,
  noExample: (name) => `${name} 예제가 없습니다`,
  hasVariants: "클러스터에 `variants`가 있습니다. 없는 것을 쓰세요",
  noCluster: "클러스터를 시뮬레이션할 수 없습니다. 이유는 `swarmlab run`이 알려 줍니다",
  demoRemoved: (service) => `데모에 있던 \`${service}\` 서비스는 새 서비스와 겹쳐서 삭제했습니다.`,
  onlyInLessons: "열려 있는 레슨이 없습니다. 페이지 위쪽의 ‘레슨’에서 고르세요.",

  tooLarge: (file, size, limit) => `${file}: 크기가 ${size} MB여서 읽지 않았습니다. 한도는 ${limit} MB입니다.`,
  tooMany: (file, count, limit) =>
    `${file}부터는 읽지 않았습니다. 한 번에 파일 ${count}개, ${limit} MB까지 읽을 수 있습니다.`,
  unreadable: (file) => `${file}: 읽을 수 없습니다.`,
  noText: (file) => `${file}: 텍스트 파일이 아니거나 BOM이 없는 UTF-16 파일이어서 읽지 않았습니다.`,
  wrongEncoding: (file, line, encoding) =>
    `${file}: ${line}번째 줄이 ${encoding} 텍스트가 아니어서 읽지 않았습니다. UTF-8로 저장하세요.`,
  notOpened: (file) => `${file}: 시나리오에 오류가 있어 열지 않았습니다.`,
  notWritten: (file) => `${file}: 이 노드에 쓸 수 없습니다.`,
  noFiles: "폴더에 파일이 없어 아무것도 열지 않았습니다.",
  onlyWritten: (files, node) =>
    `스택 파일, 시나리오, 문서, \`docker inspect\` 출력이 없어서 다음 파일을 ${node}에 쓰기만 했습니다: ${shortList(files)}.`,
  noObjects: (file) =>
    `${file}: 목록이 비어 있어 가져오지 않았습니다. \`docker inspect\`가 아무 객체도 찾지 못했습니다.`,
  dotEnv:
    "`docker stack deploy`는 .env의 변수를 채워 넣지 않으며, 이 페이지도 마찬가지입니다. .swarmlab.yaml 파일의 `environment`에 적고 그 파일도 놓으세요.",
  moreRefused: (count) => `그 밖에 ${count}개가 빠졌습니다.`,

  doesNotRun: (service) => `${service}: 장애가 없어도 실행되지 않습니다. 표는 시작했다고 가정한 결과입니다.`,

  editorLoading: "편집기를 불러오는 중…",
  apply: "실행하기",
  applyAbout: "실행하기: 처음부터 재생합니다",
  applied: "실행 중인 내용과 같음",
  changed: "수정됨",
  wrong: (count) => `오류 ${count}개`,
  warned: (count) => `경고 ${count}개`,
  openFile: "파일 열기",
  saved: "저장됨",
  saveFile: "파일 저장",
  deploy: "배포…",
  discard: "변경 취소",
  strayEdit: "다른 시나리오에 실행하지 않은 편집 내용이 있습니다.",
  bringBack: "불러오기",
  discardIt: "버리기",

  linkDamaged:
    "링크가 잘렸거나 손상되어 열 수 없습니다. 긴 링크를 자르는 프로그램도 있으니, 전체 링크나 파일을 다시 받으세요.",
  linkRefused: "링크의 시나리오에 오류가 있어 열 수 없습니다.",
  noSuchAddress: (name) => `‘#${name}’에 해당하는 예제, 문서, 레슨이 없습니다. 예제는 제목 아래 목록에 있습니다.`,

  noWorks: "입력하거나 붙여 넣거나 바꾼 내용이 여기에 보관됩니다. 레슨에서 입력한 줄은 그 레슨에 보관됩니다.",
  aboutWorks: "이름 칸에 입력하면 이름이 바뀝니다. 삭제한 작업은 이 목록을 닫기 전까지 되살릴 수 있습니다.",
  workName: "작업 이름",
  openWork: "열기",
  deleteWork: "삭제",

  notKept: "브라우저 저장 공간이 가득 찼거나 꺼져 있어 최근 작업을 저장하지 못했습니다.",
  saveToFile: "파일로 저장",
  deleteOldest: (title) => `가장 오래된 작업 ‘${title}’ 삭제`,

  shareCopied: "링크를 클립보드에 복사했습니다. 시나리오와 입력한 모든 줄, 지금 시점이 들어 있습니다.",
  shareLong: (length) => `링크가 ${length}자라서 어떤 프로그램은 잘라 버립니다. 시나리오를 저장하는 편이 안전합니다.`,
  shareFailed: "이 페이지는 클립보드를 쓸 수 없습니다. 링크는 주소창에 있습니다.",
  copyThis: (address) => `이 페이지는 클립보드를 쓸 수 없습니다. 이 링크를 직접 복사하세요: ${address}`,
  replaced: (names) => `${shortList(names)}의 비밀 값은 자리표시자로 바꿨습니다.`,
  holdsValues: (names) => `받은 사람은 누구나 ${shortList(names)} 값을 읽을 수 있습니다.`,
  keepValues: "값을 그대로 두기",
  copyWithValues: "값을 넣어서 복사",
  saveWithValues: "값을 넣어서 저장",
  embed: "페이지에 삽입",
  figure: "그림과 해설만",
  embedCode: "삽입할 HTML",
  embedCopied: "이 HTML을 클립보드에 복사했습니다. 블로그 글이나 슬라이드에 붙여 넣으세요.",
  embedFailed: "이 HTML을 복사해 블로그 글이나 슬라이드에 붙여 넣으세요.",
  openWhole: "swarmlab에서 열기",

  fileAbout:
    "플레이그라운드 전체가 파일 하나에 담기고, 지금 열려 있는 내용으로 시작합니다. 오프라인에서도 더블 클릭으로 열립니다.",
  download: "HTML 파일 내려받기",
  downloadWithValues: "값을 넣어서 내려받기",
  filePreparing: "파일을 준비하는 중…",
  fileSaved: "파일이 준비되었습니다. 다운로드 폴더에서 찾아 보내세요.",
  fileFailed: "서버에서 파일을 가져오지 못했습니다. 연결을 확인하고 다시 시도하세요.",
  lostWithTab:
    "최근 변경 내용은 사라졌습니다. 변수나 시크릿 값이 들어 있어, 다른 로컬 파일도 읽을 수 있는 브라우저 저장 공간에 두지 않았습니다.",
  onlyInTab: (names) =>
    `탭을 닫거나 새로 고치면 이 작업은 사라집니다. ${shortList(names)} 값이 들어 있어, 다른 로컬 파일도 읽을 수 있는 브라우저 저장 공간에는 두지 않습니다.`,
};

export const texts = language === "ko" ? ko : en;
