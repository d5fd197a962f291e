/** The demonstration of a lesson as a Markdown page, with a caption for each command. */
import type { Language } from "../messages";

/** For lessons without captions: what a command does and what to look at, in English and Korean. The first fit counts. */
// prettier-ignore
const CAPTIONS: [RegExp, string, string][] = [
  [/service create.*--name (\S+)/, "Create the service `$1`, and watch where its tasks appear.", "`$1` 서비스를 만들고, 태스크가 어디에 생기는지 보세요."],
  [/service update.*--force (\S+)/, "Replace the tasks of `$1`, as an update does.", "업데이트할 때처럼 `$1`의 태스크를 교체합니다."],
  [/service update/, "Change the service. The swarm replaces its tasks.", "서비스를 바꾸면 스웜이 태스크를 교체합니다."],
  [/service ps.*Error/, "A task that cannot run says why.", "실행되지 못한 태스크에는 그 이유가 나옵니다."],
  [/service ps.* (\S+)$/, "List the tasks of `$1`, each with its node.", "`$1`의 태스크와 각 태스크의 노드를 봅니다."],
  [/service ls|stack services/, "List the services. REPLICAS says how many tasks run, and how many should.", "서비스 목록입니다. REPLICAS는 실행 중인 태스크 수와 원하는 수입니다."],
  [/PreviousSpec/, "The managers also keep the version before, for a rollback.", "매니저는 롤백에 쓸 이전 버전도 보관합니다."],
  [/UpdateConfig/, "These settings decide how an update goes.", "이 설정이 업데이트 방식을 정합니다."],
  [/service inspect/, "Read what the managers have stored about the service.", "매니저가 저장한 서비스 정의를 읽습니다."],
  [/node ls/, "Ask the manager for the nodes and their states.", "매니저에게 노드와 상태를 물어봅니다."],
  [/node inspect/, "Read what the swarm knows about these nodes.", "스웜이 이 노드들에 대해 아는 것을 읽습니다."],
  [/docker exec/, "Try it from inside a container.", "컨테이너 안에서 확인합니다."],
  [/docker ps/, "This lists only the containers of one machine.", "이 명령은 서버 한 대의 컨테이너만 보여 줍니다."],
  [/network ls/, "Overlay networks connect containers across nodes.", "오버레이 네트워크는 여러 노드의 컨테이너를 연결합니다."],
  [/secret ls/, "List the secrets. Their values are not shown.", "시크릿 목록입니다. 값은 나오지 않습니다."],
  [/config create/, "Store a file in the swarm, as a config.", "파일을 config로 스웜에 저장합니다."],
  [/join-token.* (\w+)$/, "With this token, a machine joins as a $1.", "이 토큰으로 참여한 서버는 $1 역할을 맡습니다."],
  [/swarm leave/, "The machine leaves the swarm. Its node stays in the list.", "서버가 스웜에서 나갑니다. 노드는 목록에 남습니다."],
  [/docker info/, "Ask this engine whether it is part of a swarm.", "이 엔진이 스웜에 속해 있는지 물어봅니다."],
  [/docker build/, "Build an image. Only this machine has it.", "이미지를 빌드합니다. 이 서버에만 있습니다."],
  [/stack deploy/, "Create what the file describes.", "파일에 적힌 것을 만듭니다."],
  [/stack ls/, "List the stacks.", "스택 목록을 봅니다."],
  [/autolock=true/, "From now on, a manager needs this key after each restart.", "이제 매니저는 재시작할 때마다 이 키가 필요합니다."],
  [/systemctl restart/, "Restart the engine of this machine.", "이 서버의 엔진을 재시작합니다."],
  [/curl.*Host: ([\w.-]+)/, "Ask for the site `$1`.", "`$1` 사이트를 요청합니다."],
  [/curl/, "Send a request, and see whether it is answered.", "요청을 보내고 응답이 오는지 봅니다."],
  [/^sleep (\d+)/, "Watch the cluster for $1 seconds.", "$1초 동안 클러스터를 지켜봅니다."],
  [/^explain (\S+)/, "Ask the simulator what the scheduler has decided about `$1`, and why.", "스케줄러가 `$1`에 대해 내린 결정과 그 이유를 봅니다."],
  [/^raft/, "See which manager leads, and whom each one reaches.", "어느 매니저가 리더이고 서로 연결되는지 봅니다."],
  [/^hostname -i/, "Other machines reach this one at this address.", "다른 서버는 이 주소로 이 서버에 접속합니다."],
  [/^cat (\S+)$/, "Read the file `$1`.", "`$1` 파일을 읽습니다."],
];

/** Returns the caption of a command, which is empty if no pattern matches. */
export function caption(line: string, language: Language): string {
  const row = CAPTIONS.find(([pattern]) => pattern.test(line));
  if (!row) return "";

  const [pattern, en, ko] = row;
  return (language === "ko" ? ko : en).replace("$1", () => pattern.exec(line)?.[1] ?? "");
}

export function demonstration(lines: string[], captions: string[], language: Language): string {
  const steps = lines.map((line, place) => {
    // The fence must be longer than any run of tildes in the command.
    const fence = (line.match(/~+/g) ?? []).join("") + "~~~";
    const text = captions[place] || caption(line, language);
    return `**${place + 1}.** ${text}\n\n<!-- swarmlab pause=0s -->\n${fence}sh\n${line}\n${fence}\n`;
  });

  // With an example for its cluster, a page guesses nothing about machines. The lesson's own cluster is open already.
  return ["<!-- swarmlab example=lesson -->\n", ...steps].join("\n");
}
