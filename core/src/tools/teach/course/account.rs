//! Turns the trace of a learner's run into a short list of events, in the learner's language.

use serde::Serialize;

use super::properties::{self, PropertyChange, changes};
use super::words::{object_name, plural, quotes, say, term};
use crate::base::collections::StableSort as _;
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::run::scenario::{LessonObjectKind, ParsedScenario};
use crate::run::simulation::Simulation;
use crate::state::context::{Context, FaultEvent, RaftStep, RecordKind};
use crate::state::engine::is_predefined_network;
use crate::state::message::Message;
use crate::state::model::{Cluster, Node, NodeState, Service, Task, TaskState, UpdateState};
use crate::state::store::{Change, Delta};

/// The maximum number of entries in the list of events for a learner. A longer list keeps its
/// latest entries.
const ENTRY_COUNT_MAX: usize = 16;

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
    /// The hostname for each of the tasks.
    nodes: Vec<String>,
}

impl TaskWave {
    /// Says in one phrase how many tasks have reached the state, and on which nodes.
    fn describe(mut self, language: &str) -> String {
        // `nodes` has one entry for each task until the duplicates are removed.
        let count = self.nodes.len() as u64;
        let s = plural(count);
        let verb_s = if count == 1 { "s" } else { "" };

        self.nodes.order();
        self.nodes.dedup();
        let nodes = quotes(&self.nodes, language);

        match self.state {
            TaskState::Running => say!(
                language,
                "{count} task{s} start{verb_s} on {nodes}",
                "{nodes}에서 태스크 {count}개 시작"
            ),
            TaskState::Complete => say!(
                language,
                "{count} task{s} complete{verb_s} on {nodes}",
                "{nodes}에서 태스크 {count}개 완료"
            ),
            TaskState::Failed => say!(
                language,
                "{count} task{s} fail{verb_s} on {nodes}",
                "{nodes}에서 태스크 {count}개 실패"
            ),
            // `reported_state` gives no other state than `Shutdown`.
            _ => say!(
                language,
                "{count} task{s} stop{verb_s} on {nodes}",
                "{nodes}에서 태스크 {count}개 중지"
            ),
        }
    }
}

struct EventSummaryWriter<'r> {
    context: &'r Context,
    language: &'r str,
    /// The current time of the learner's session.
    now: SimTime,
    entries: Vec<AccountEntry>,
    /// The changes of tasks since the last entry.
    waves: Vec<TaskWave>,
    /// The names of the services that were removed during the run, which the store no longer has.
    removed_services: Vec<(ServiceId, &'r str)>,
    removed_nodes: Vec<(NodeId, &'r str)>,
}

/// Lists the events of a finished run from `begins` on, up to `ENTRY_COUNT_MAX` of the latest.
/// `now` is the current time of the learner's session.
pub(super) fn summarize(
    run: &Simulation,
    lesson: &ParsedScenario,
    begins: SimTime,
    now: SimTime,
    language: &str,
) -> Vec<AccountEntry> {
    let mut writer = EventSummaryWriter {
        context: &run.swarm().kernel,
        language,
        now,
        entries: Vec::new(),
        waves: Vec::new(),
        removed_services: Vec::new(),
        removed_nodes: Vec::new(),
    };
    writer.add_records(run, begins);

    if writer.entries.is_empty() {
        let text = say!(
            language,
            "The managers change nothing: no task starts or stops.",
            "매니저는 아무것도 바꾸지 않습니다. 시작되거나 멈추는 태스크가 없습니다."
        );
        writer.add(now, text);
    }
    writer.add_request_totals(run, lesson);
    writer.into_latest_entries()
}

/// Returns whether a fault loses or restores the swarm's state.
fn rewrites_store(fault: Option<&FaultEvent>) -> bool {
    matches!(
        fault,
        Some(FaultEvent::DiskLost(..) | FaultEvent::BackupRestored(_))
    )
}

/// Returns the state to report for a change of a task, if the change is reported at all.
fn reported_state(old: &Task, new: &Task) -> Option<TaskState> {
    match (old.status.state, new.status.state) {
        (before, after) if before == after => None,
        // A manager rejects a running task whose node no longer fits. Report that as a stop, not as
        // a failure.
        (TaskState::Running, TaskState::Rejected | TaskState::Shutdown) => {
            Some(TaskState::Shutdown)
        }
        (_, TaskState::Rejected) => Some(TaskState::Failed),
        (_, state @ (TaskState::Running | TaskState::Complete | TaskState::Failed)) => Some(state),
        _ => None,
    }
}

impl<'r> EventSummaryWriter<'r> {
    fn add(&mut self, at: SimTime, text: String) {
        self.entries.push(AccountEntry {
            at_ns: at.as_nanos(),
            is_ahead: at > self.now,
            text,
        });
    }

    /// Adds the entries for the records of a run from `begins` on.
    fn add_records(&mut self, run: &'r Simulation, begins: SimTime) {
        let records = || {
            run.with_fault_events(run.records())
                .filter(|(record, _)| record.at >= begins)
        };
        for (record, _) in records() {
            self.note_removal(&record.what);
        }

        // Losing or restoring the swarm's state rewrites the whole store, so skip the other records
        // of that moment.
        let rewritten_at: Vec<SimTime> = records()
            .filter(|&(_, fault)| rewrites_store(fault))
            .map(|(record, _)| record.at)
            .collect();
        let reported = records()
            .filter(|&(record, fault)| rewrites_store(fault) || !rewritten_at.contains(&record.at));

        for (record, fault) in reported {
            if let RecordKind::Change(Change::Task(Delta::Updated { old, new })) = &record.what {
                self.note_task(record.at, old, new);
            } else if let Some(text) = self.sentence(&record.what, fault) {
                self.flush_task_changes();
                self.add(record.at, text);
            }
        }
        self.flush_task_changes();
        self.entries.dedup_by(|next, entry| next.text == entry.text);
    }

    fn note_removal(&mut self, record: &'r RecordKind) {
        match record {
            RecordKind::Change(Change::Service(Delta::Deleted(service))) => {
                self.removed_services.push((service.id, service.name()));
            }
            RecordKind::Change(Change::Node(Delta::Deleted(node))) => {
                self.removed_nodes.push((node.id, node.hostname()));
            }
            _ => {}
        }
    }

    fn add_request_totals(&mut self, run: &Simulation, lesson: &ParsedScenario) {
        for client in &lesson.traffic {
            let Some(sums) = run.swarm().traffic.sums_of(&client.name) else {
                continue;
            };
            let ok = sums.counts.ok;
            let failed = sums.counts.failed();
            let text = say!(
                self.language,
                "Requests in all: {ok} answered, {failed} failed.",
                "전체 요청: 응답 {ok}개, 실패 {failed}개."
            );
            self.add(run.moment().time, text);
        }
    }

    /// Returns up to `ENTRY_COUNT_MAX` entries. If there are more, the first stands for the
    /// earliest.
    fn into_latest_entries(self) -> Vec<AccountEntry> {
        let mut entries = self.entries;
        if entries.len() > ENTRY_COUNT_MAX {
            let count = entries.len() + 1 - ENTRY_COUNT_MAX;
            entries.drain(1..count);
            entries[0].text = say!(
                self.language,
                "({count} earlier events)",
                "(앞선 사건 {count}개)"
            );
        }
        entries
    }

    fn hostname(&self, id: NodeId) -> Option<&str> {
        if let Some(node) = self.context.store.node(id) {
            return Some(node.hostname());
        }
        let (_, name) = self.removed_nodes.iter().find(|(node, _)| *node == id)?;
        Some(name)
    }

    fn service_name(&self, id: ServiceId) -> Option<&str> {
        if let Some(service) = self.context.store.service(id) {
            return Some(service.name());
        }
        let (_, name) = self
            .removed_services
            .iter()
            .find(|(service, _)| *service == id)?;
        Some(name)
    }

    /// Adds the change of a task to its wave.
    fn note_task(&mut self, at: SimTime, old: &Task, new: &Task) {
        if let Some(state) = reported_state(old, new)
            && let Some(service) = new.service_id
            && let Some(hostname) = new.node_id.and_then(|id| self.hostname(id))
        {
            let node = hostname.to_owned();
            let wave = self
                .waves
                .iter_mut()
                .find(|wave| wave.service == service && wave.state == state);
            match wave {
                Some(wave) => wave.nodes.push(node),
                None => self.waves.push(TaskWave {
                    at,
                    service,
                    state,
                    nodes: vec![node],
                }),
            }
        }
    }

    /// Writes the collected task changes as one sentence per service, because starts and stops
    /// alternate during an update or a restart loop.
    fn flush_task_changes(&mut self) {
        while let Some(&TaskWave { at, service, .. }) = self.waves.first() {
            let parts: Vec<String> = self
                .waves
                .extract_if(.., |wave| wave.service == service)
                .map(|wave| wave.describe(self.language))
                .collect();
            if let Some(name) = self.service_name(service) {
                let text = format!("`{name}`: {}.", parts.join("; "));
                self.add(at, text);
            }
        }
    }

    fn sentence(&self, record: &RecordKind, fault: Option<&FaultEvent>) -> Option<String> {
        match record {
            RecordKind::Change(change) => self.describe_change(change),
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
            RecordKind::Fault { what, .. } => Some(describe_fault(fault, what, self.language)),
            _ => None,
        }
    }

    fn describe_change(&self, change: &Change) -> Option<String> {
        use LessonObjectKind as Kind;

        match change {
            Change::Service(Delta::Updated { old, new }) => self.describe_service_update(old, new),
            Change::Node(delta) => self.describe_node(delta),
            Change::Cluster(Delta::Updated { old, new }) => self.describe_swarm_update(old, new),
            Change::Service(delta) => {
                self.describe_existence(Kind::Service, delta.object().name(), delta)
            }
            Change::Network(delta) if !is_predefined_network(delta.object().name()) => {
                self.describe_existence(Kind::Network, delta.object().name(), delta)
            }
            Change::Secret(delta) => {
                self.describe_existence(Kind::Secret, &delta.object().annotations.name, delta)
            }
            Change::Config(delta) => {
                self.describe_existence(Kind::Config, &delta.object().annotations.name, delta)
            }
            _ => None,
        }
    }

    /// Describes the creation or the removal of an object.
    fn describe_existence<T>(
        &self,
        kind: LessonObjectKind,
        name: &str,
        delta: &Delta<T>,
    ) -> Option<String> {
        let object = object_name(kind, name, self.language);
        match delta {
            Delta::Created(_) => Some(say!(
                self.language,
                "The {object} is created.",
                "{object} 생성."
            )),
            Delta::Deleted(_) => Some(say!(
                self.language,
                "The {object} is removed.",
                "{object} 삭제."
            )),
            Delta::Updated { .. } => None,
        }
    }

    fn describe_properties(
        &self,
        kind: LessonObjectKind,
        name: &str,
        changes: &[PropertyChange],
    ) -> Option<String> {
        if changes.is_empty() {
            return None;
        }

        let language = self.language;
        let object = object_name(kind, name, language);
        let parts = changes
            .iter()
            .map(|change| describe_property(change, language))
            .collect::<Vec<_>>()
            .join("; ");
        Some(say!(
            language,
            "The {object} changes: {parts}.",
            "{object} 변경: {parts}."
        ))
    }

    /// Describes a pause, a rollback or a forced update, if one has happened.
    fn describe_update_event(&self, old: &Service, new: &Service) -> Option<String> {
        let language = self.language;
        let name = new.name();
        let old_state = old.update_status.as_ref().map(|status| status.state);
        let new_state = new.update_status.as_ref().map(|status| status.state);
        let entered_state = new_state.filter(|&state| Some(state) != old_state);

        match entered_state {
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
        }
    }

    /// Describes what has happened to the update of a service, and then the changes to its spec.
    /// Returns `None` if there is nothing of these to tell.
    fn describe_service_update(&self, old: &Service, new: &Service) -> Option<String> {
        let name = new.name();
        let update_event = self.describe_update_event(old, new);
        let changed = changes(
            &properties::of_service(self.context, &old.spec),
            &properties::of_service(self.context, &new.spec),
        );
        let spec_change = self.describe_properties(LessonObjectKind::Service, name, &changed);

        match (update_event, spec_change) {
            (Some(event), Some(change)) => Some(format!("{event} {change}")),
            (event, change) => event.or(change),
        }
    }

    /// Describes how a node has joined, left, gone down, come back or changed its properties.
    fn describe_node(&self, delta: &Delta<Node>) -> Option<String> {
        let language = self.language;
        let new = delta.object();
        let name = self.hostname(new.id)?;

        let old = match delta {
            Delta::Created(_) => {
                let role = new.spec.desired_role;
                return Some(say!(
                    language,
                    "`{name}` joins as a {role}.",
                    "`{name}` 노드가 {role} 역할로 참여합니다."
                ));
            }
            Delta::Deleted(_) => {
                return self.describe_existence(LessonObjectKind::Node, name, delta);
            }
            Delta::Updated { old, .. } => old,
        };

        let was_down = old.status.state == NodeState::Down;
        let is_down = new.status.state == NodeState::Down;
        if is_down == was_down {
            let changed = changes(&properties::of_node(old), &properties::of_node(new));
            self.describe_properties(LessonObjectKind::Node, name, &changed)
        } else if is_down {
            Some(say!(
                language,
                "The managers mark `{name}` as `Down`.",
                "매니저가 `{name}` 노드를 `Down`으로 표시합니다."
            ))
        } else {
            Some(say!(
                language,
                "`{name}` reports back.",
                "`{name}` 노드가 다시 연결됩니다."
            ))
        }
    }

    /// Describes the rotation of exactly one join token, or else the changed settings.
    fn describe_swarm_update(&self, old: &Cluster, new: &Cluster) -> Option<String> {
        let has_new_worker_token = old.join_tokens.worker != new.join_tokens.worker;
        let has_new_manager_token = old.join_tokens.manager != new.join_tokens.manager;
        if has_new_worker_token == has_new_manager_token {
            let changed = changes(&properties::of_swarm(old), &properties::of_swarm(new));
            return self.describe_properties(LessonObjectKind::Swarm, "", &changed);
        }

        let role = if has_new_worker_token {
            "worker"
        } else {
            "manager"
        };
        Some(say!(
            self.language,
            "The join token for {role}s is replaced.",
            "{role}용 참여 토큰이 교체됩니다."
        ))
    }
}

fn describe_property(change: &PropertyChange, language: &str) -> String {
    let what = term(change.property, language);
    let lost = quotes(&change.lost, language);
    let gained = quotes(&change.gained, language);

    if change.lost.is_empty() {
        say!(language, "{what} {gained} added", "{what} {gained} 추가")
    } else if change.gained.is_empty() {
        say!(language, "{what} {lost} removed", "{what} {lost} 제거")
    } else {
        say!(
            language,
            "{what} from {lost} to {gained}",
            "{what} {lost} → {gained}"
        )
    }
}

/// Describes a failure in the learner's language. Rare kinds keep the English text of the trace.
fn describe_fault(fault: Option<&FaultEvent>, english: &Message, language: &str) -> String {
    match fault {
        Some(FaultEvent::PowerLost(name, _)) => say!(
            language,
            "`{name}` loses power.",
            "`{name}`의 전원이 끊깁니다."
        ),
        Some(FaultEvent::PowerRestored(name)) => {
            say!(language, "`{name}` boots.", "`{name}` 서버가 부팅합니다.")
        }
        Some(FaultEvent::EngineStopped(name)) => say!(
            language,
            "Docker stops on `{name}`.",
            "`{name}`의 Docker가 멈춥니다."
        ),
        Some(FaultEvent::EngineStarted(name)) => say!(
            language,
            "Docker starts on `{name}`.",
            "`{name}`의 Docker가 시작됩니다."
        ),
        Some(FaultEvent::ContainerKilled(name)) => say!(
            language,
            "The process of `{name}` dies.",
            "`{name}`의 프로세스가 죽습니다."
        ),
        Some(FaultEvent::DiskLost(name, _)) => say!(
            language,
            "`{name}` loses all of Docker's data.",
            "`{name}`의 Docker 데이터가 모두 사라집니다."
        ),
        Some(FaultEvent::BackupRestored(name)) => say!(
            language,
            "Docker starts on `{name}` with the backup.",
            "`{name}`의 Docker가 백업으로 시작됩니다."
        ),
        _ => format!("{english}."),
    }
}
