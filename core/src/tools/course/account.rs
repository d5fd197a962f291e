//! Turns the trace of a learner's run into a short list of events, in the learner's language.

use serde::Serialize;

use super::properties::{self, Properties, changes};
use super::words::{plural, quotes, say, term, thing};
use crate::base::collections::StableSort as _;
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::run::scenario::{LessonObjectKind, Scenario};
use crate::run::simulation::Simulation;
use crate::state::context::{Context, RaftStep, RecordKind};
use crate::state::engine::is_predefined_network;
use crate::state::message::Message;
use crate::state::model::{Cluster, Node, NodeState, Service, Task, TaskState, UpdateState};
use crate::state::store::{Change, Delta};

/// The maximum number of entries in the list of events for a learner. A longer list keeps its
/// latest entries.
const ENTRY_COUNT_MAX: usize = 16;
const DISK_LOST: &str = "fault.disk_lost";
const RESTORED: &str = "fault.swarm_state_restored";

/// Something that happens in a learner's swarm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct AccountEntry {
    /// The time at which the event begins.
    pub at_ns: u64,
    /// Whether the event is later than the current time of the learner's session.
    pub is_ahead: bool,
    /// A sentence in the learner's language.
    pub text: String,
}

/// Tasks of a service that reach the same state, with no reported event between them other than
/// changes of tasks.
struct TaskWave {
    at: SimTime,
    service: ServiceId,
    state: TaskState,
    nodes: Vec<String>,
}

struct EventSummaryWriter<'r> {
    context: &'r Context,
    language: &'r str,
    told: Vec<(SimTime, String)>,
    waves: Vec<TaskWave>,
    /// The names of the services that were removed during the run, which the store no longer has.
    removed_services: Vec<(ServiceId, &'r str)>,
    removed_nodes: Vec<(NodeId, &'r str)>,
}

/// Lists the events of a finished run from `begins` on, up to `ENTRY_COUNT_MAX` of the latest.
/// `now` is the current time of the learner's session.
pub(super) fn of(
    run: &Simulation,
    lesson: &Scenario,
    begins: SimTime,
    now: SimTime,
    language: &str,
) -> Vec<AccountEntry> {
    let mut chronicle = EventSummaryWriter {
        context: &run.swarm().kernel,
        language,
        told: Vec::new(),
        waves: Vec::new(),
        removed_services: Vec::new(),
        removed_nodes: Vec::new(),
    };
    let records = || run.records().iter().filter(|it| it.at >= begins);
    for record in records() {
        match &record.what {
            RecordKind::Change(Change::Service(Delta::Deleted(it))) => {
                chronicle.removed_services.push((it.id, it.name()));
            }
            RecordKind::Change(Change::Node(Delta::Deleted(it))) => {
                chronicle.removed_nodes.push((it.id, it.hostname()));
            }
            _ => {}
        }
    }
    // Losing or restoring the swarm's state rewrites the whole store, so skip the other records of
    // that moment.
    let is_rewrite = |it: &RecordKind| matches!(it, RecordKind::Fault { what, .. } if [DISK_LOST, RESTORED].contains(&what.code()));
    let rewrites = records()
        .filter(|it| is_rewrite(&it.what))
        .map(|it| it.at)
        .collect::<Vec<_>>();
    for record in records().filter(|it| is_rewrite(&it.what) || !rewrites.contains(&it.at)) {
        if let RecordKind::Change(Change::Task(Delta::Updated { old, new })) = &record.what {
            chronicle.note_task(record.at, old, new);
        } else if let Some(text) = chronicle.sentence(&record.what) {
            chronicle.flush_task_changes();
            chronicle.told.push((record.at, text));
        }
    }
    chronicle.flush_task_changes();
    let mut told = chronicle.told;
    told.dedup_by(|one, other| one.1 == other.1);
    if told.is_empty() {
        told.push((
            now,
            say!(
                language,
                "The managers change nothing: no task starts or stops.",
                "매니저는 아무것도 바꾸지 않습니다. 시작되거나 멈추는 태스크가 없습니다."
            ),
        ));
    }
    for sums in lesson
        .traffic
        .iter()
        .filter_map(|it| run.swarm().traffic.sums_of(&it.name))
    {
        let (ok, failed) = (sums.counts.ok, sums.counts.failed());
        told.push((
            run.moment().time,
            say!(
                language,
                "Requests in all: {ok} answered, {failed} failed.",
                "전체 요청: 응답 {ok}개, 실패 {failed}개."
            ),
        ));
    }
    if told.len() > ENTRY_COUNT_MAX {
        let count = told.len() + 1 - ENTRY_COUNT_MAX;
        told.drain(1..count);
        told[0].1 = say!(
            language,
            "({count} earlier events)",
            "(앞선 사건 {count}개)"
        );
    }
    let entry = |(at, text): (SimTime, String)| AccountEntry {
        at_ns: at.0,
        is_ahead: at > now,
        text,
    };
    told.into_iter().map(entry).collect()
}

impl EventSummaryWriter<'_> {
    fn hostname(&self, node: NodeId) -> Option<&str> {
        let removed = || {
            self.removed_nodes
                .iter()
                .find(|it| it.0 == node)
                .map(|it| it.1)
        };
        self.context
            .store
            .node(node)
            .map(|it| it.hostname())
            .or_else(removed)
    }

    fn note_task(&mut self, at: SimTime, old: &Task, new: &Task) -> Option<()> {
        let state = match (old.status.state, new.status.state) {
            (before, after) if before == after => return None,
            // A manager rejects a running task whose node no longer fits. Report that as a stop,
            // not as a failure.
            (TaskState::Running, TaskState::Rejected) => TaskState::Shutdown,
            (_, TaskState::Rejected) => TaskState::Failed,
            (_, state @ (TaskState::Running | TaskState::Complete | TaskState::Failed))
            | (TaskState::Running, state @ TaskState::Shutdown) => state,
            _ => return None,
        };
        let (service, node) = (new.service_id?, self.hostname(new.node_id?)?.to_owned());
        match self
            .waves
            .iter_mut()
            .find(|it| (it.service, it.state) == (service, state))
        {
            Some(wave) => wave.nodes.push(node),
            None => self.waves.push(TaskWave {
                at,
                service,
                state,
                nodes: vec![node],
            }),
        }
        Some(())
    }

    /// Writes the collected task changes as one sentence per service, because starts and stops
    /// alternate during an update or a restart loop.
    fn flush_task_changes(&mut self) {
        let (language, mut waves) = (self.language, std::mem::take(&mut self.waves));
        while let Some(&TaskWave { at, service, .. }) = waves.first() {
            let parts = waves
                .iter_mut()
                .filter(|it| it.service == service)
                .map(|wave| {
                    let count = wave.nodes.len() as u64;
                    wave.nodes.order();
                    wave.nodes.dedup();
                    let (nodes, s, verb) = (
                        quotes(&wave.nodes, language),
                        plural(count),
                        if count == 1 { "s" } else { "" },
                    );
                    match wave.state {
                        TaskState::Running => say!(
                            language,
                            "{count} task{s} start{verb} on {nodes}",
                            "{nodes}에서 태스크 {count}개 시작"
                        ),
                        TaskState::Complete => say!(
                            language,
                            "{count} task{s} complete{verb} on {nodes}",
                            "{nodes}에서 태스크 {count}개 완료"
                        ),
                        TaskState::Failed => say!(
                            language,
                            "{count} task{s} fail{verb} on {nodes}",
                            "{nodes}에서 태스크 {count}개 실패"
                        ),
                        _ => say!(
                            language,
                            "{count} task{s} stop{verb} on {nodes}",
                            "{nodes}에서 태스크 {count}개 중지"
                        ),
                    }
                });
            let parts = parts.collect::<Vec<_>>().join("; ");
            let removed = self
                .removed_services
                .iter()
                .find(|it| it.0 == service)
                .map(|it| it.1);
            let name = self
                .context
                .store
                .service(service)
                .map(|it| it.name())
                .or(removed);
            self.told
                .extend(name.map(|name| (at, format!("`{name}`: {parts}."))));
            waves.retain(|it| it.service != service);
        }
    }

    fn sentence(&self, record: &RecordKind) -> Option<String> {
        match record {
            RecordKind::Change(change) => match change {
                Change::Service(Delta::Updated { old, new }) => self.of_service(old, new),
                Change::Node(it) => self.of_node(it),
                Change::Cluster(Delta::Updated { old, new }) => self.of_swarm(old, new),
                Change::Service(it) => {
                    self.of_life(LessonObjectKind::Service, it.object().name(), it)
                }
                Change::Network(it) if !is_predefined_network(it.object().name()) => {
                    self.of_life(LessonObjectKind::Network, it.object().name(), it)
                }
                Change::Secret(it) => {
                    self.of_life(LessonObjectKind::Secret, &it.object().annotations.name, it)
                }
                Change::Config(it) => {
                    self.of_life(LessonObjectKind::Config, &it.object().annotations.name, it)
                }
                _ => None,
            },
            RecordKind::Raft {
                node,
                step: RaftStep::Leads,
                ..
            } => {
                let name = self.hostname(*node)?;
                Some(say!(
                    self.language,
                    "`{name}` becomes the leader.",
                    "`{name}` 노드가 리더가 됩니다."
                ))
            }
            RecordKind::Fault { what, .. } => Some(of_fault(what, self.language)),
            _ => None,
        }
    }

    fn of_life<T>(&self, kind: LessonObjectKind, name: &str, delta: &Delta<T>) -> Option<String> {
        let it = thing(kind, name, self.language);
        match delta {
            Delta::Created(_) => Some(say!(self.language, "The {it} is created.", "{it} 생성.")),
            Delta::Deleted(_) => Some(say!(self.language, "The {it} is removed.", "{it} 삭제.")),
            Delta::Updated { .. } => None,
        }
    }

    fn of_changes(
        &self,
        kind: LessonObjectKind,
        name: &str,
        [old, new]: &[Properties; 2],
    ) -> Option<String> {
        let language = self.language;
        let parts = changes(old, new).into_iter().map(|it| {
            let (what, lost, gained) = (
                term(it.property, language),
                quotes(&it.lost, language),
                quotes(&it.gained, language),
            );
            match (it.lost.is_empty(), it.gained.is_empty()) {
                (true, _) => say!(language, "{what} {gained} added", "{what} {gained} 추가"),
                (_, true) => say!(language, "{what} {lost} removed", "{what} {lost} 제거"),
                _ => say!(
                    language,
                    "{what} from {lost} to {gained}",
                    "{what} {lost} → {gained}"
                ),
            }
        });
        let (it, parts) = (
            thing(kind, name, language),
            parts.collect::<Vec<_>>().join("; "),
        );
        (!parts.is_empty()).then(|| {
            say!(
                language,
                "The {it} changes: {parts}.",
                "{it} 변경: {parts}."
            )
        })
    }

    fn of_service(&self, old: &Service, new: &Service) -> Option<String> {
        let (language, name) = (self.language, new.name());
        let [before, state] = [old, new].map(|it| it.update_status.as_ref().map(|it| it.state));
        let update_event = match state.filter(|_| state != before) {
            Some(UpdateState::Paused) => Some(say!(
                language,
                "The update of `{name}` pauses.",
                "`{name}`의 업데이트가 멈춥니다."
            )),
            Some(UpdateState::RollbackStarted) => {
                Some(say!(language, "A rollback begins.", "롤백이 시작됩니다."))
            }
            _ if new.spec.task.force_update > old.spec.task.force_update => Some(say!(
                language,
                "An update of `{name}` is forced.",
                "`{name}` 서비스를 강제로 업데이트합니다."
            )),
            _ => None,
        };
        let specs = [old, new].map(|it| properties::of_service(self.context, &it.spec));
        update_event
            .into_iter()
            .chain(self.of_changes(LessonObjectKind::Service, name, &specs))
            .reduce(|one, other| format!("{one} {other}"))
    }

    fn of_node(&self, delta: &Delta<Node>) -> Option<String> {
        let (language, new) = (self.language, delta.object());
        let (name, role) = (self.hostname(new.id)?, new.spec.desired_role);
        let old = match delta {
            Delta::Created(_) => {
                return Some(say!(
                    language,
                    "`{name}` joins as a {role}.",
                    "`{name}` 노드가 {role} 역할로 참여합니다."
                ));
            }
            Delta::Deleted(_) => return self.of_life(LessonObjectKind::Node, name, delta),
            Delta::Updated { old, .. } => old,
        };
        match [old, new].map(|it| it.status.state == NodeState::Down) {
            [false, true] => Some(say!(
                language,
                "The managers mark `{name}` as `Down`.",
                "매니저가 `{name}` 노드를 `Down`으로 표시합니다."
            )),
            [true, false] => Some(say!(
                language,
                "`{name}` reports back.",
                "`{name}` 노드가 다시 연결됩니다."
            )),
            _ => self.of_changes(
                LessonObjectKind::Node,
                name,
                &[old, new].map(|it| properties::of_node(it)),
            ),
        }
    }

    fn of_swarm(&self, old: &Cluster, new: &Cluster) -> Option<String> {
        let role = match (
            old.join_tokens.worker == new.join_tokens.worker,
            old.join_tokens.manager == new.join_tokens.manager,
        ) {
            (false, true) => "worker",
            (true, false) => "manager",
            _ => {
                return self.of_changes(
                    LessonObjectKind::Swarm,
                    "",
                    &[old, new].map(properties::of_swarm),
                );
            }
        };
        Some(say!(
            self.language,
            "The join token for {role}s is replaced.",
            "{role}용 참여 토큰이 교체됩니다."
        ))
    }
}

/// Describes a failure in the learner's language. Rare kinds keep the English text of the trace.
fn of_fault(what: &Message, language: &str) -> String {
    let name = what
        .args()
        .next()
        .map(|it| it.1.to_string())
        .unwrap_or_default();
    match what.code() {
        "fault.power_lost" => say!(
            language,
            "`{name}` loses power.",
            "`{name}`의 전원이 끊깁니다."
        ),
        "fault.power_restored" => say!(language, "`{name}` boots.", "`{name}` 서버가 부팅합니다."),
        "fault.engine_stopped" => say!(
            language,
            "Docker stops on `{name}`.",
            "`{name}`의 Docker가 멈춥니다."
        ),
        "fault.engine_started" => say!(
            language,
            "Docker starts on `{name}`.",
            "`{name}`의 Docker가 시작됩니다."
        ),
        "fault.container_killed" => say!(
            language,
            "The process of `{name}` dies.",
            "`{name}`의 프로세스가 죽습니다."
        ),
        DISK_LOST => say!(
            language,
            "`{name}` loses all of Docker's data.",
            "`{name}`의 Docker 데이터가 모두 사라집니다."
        ),
        RESTORED => say!(
            language,
            "Docker starts on `{name}` with the backup.",
            "`{name}`의 Docker가 백업으로 시작됩니다."
        ),
        _ => format!("{what}."),
    }
}
