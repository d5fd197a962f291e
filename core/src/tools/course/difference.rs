//! Says how a run differs from a goal that it misses.

use super::words::{amount, moment, plural, quote, quotes, say, term};
use crate::base::time::SimTime;
use crate::run::scenario::{Claim, Expectation, NodeClaim, ServiceClaim, When};
use crate::run::simulation::{Judgement, Simulation};
use crate::state::message::{Argument, Message};
use crate::state::registry::familiar;

/// The values that the run observed, such as task counts, when it evaluated a goal.
struct SeenValues<'j>(&'j [Message]);

impl SeenValues<'_> {
    fn has(&self, code: &str) -> bool {
        self.0.iter().any(|it| it.code() == code)
    }

    fn get(&self, what: &str, argument: &str) -> Option<&Argument> {
        let is_it =
            |it: &&Message| matches!(it.arg("what"), Some(Argument::Text(own)) if own == what);
        self.0.iter().find(is_it)?.arg(argument)
    }

    fn count(&self, what: &str) -> Option<u64> {
        match self.get(what, "count")? {
            Argument::Count(count) => Some(*count),
            _ => None,
        }
    }

    fn text(&self, what: &str) -> Option<String> {
        self.get(what, "value").map(ToString::to_string)
    }

    /// Returns a sentence for each property in `wanted` whose observed value is none of the wanted
    /// ones.
    fn mismatches(
        &self,
        name: &str,
        wanted: &[(&str, Vec<String>)],
        language: &str,
    ) -> Vec<String> {
        let sentences = wanted.iter().filter_map(|(what, values)| {
            let seen = self.text(what);
            let fits = values.is_empty() || seen.as_ref().is_some_and(|it| values.contains(it));
            let (what, seen, values) = (
                term(what, language),
                quotes(seen.as_slice(), language),
                quotes(values, language),
            );
            (!fits).then(|| {
                say!(
                    language,
                    "The {what} of `{name}` is {seen}; the goal is {values}.",
                    "`{name}`의 {what}: {seen}. 목표는 {values}입니다."
                )
            })
        });
        sentences.collect()
    }
}

/// Describes how a finished run missed a goal. The list is empty if the observed values would not
/// help a learner. `present` is the learner's current time, if the learner can still type and the
/// swarm changes after that time.
pub(super) fn of(
    goal: &Expectation,
    judgement: &Judgement,
    run: &Simulation,
    present: Option<SimTime>,
    language: &str,
) -> Vec<String> {
    let seen = SeenValues(match judgement.observed.arg("values") {
        Some(Argument::Messages(values)) => values,
        _ => &[],
    });
    let claim = match &goal.claim {
        Claim::Tolerant(it) => &it.claim,
        claim => claim,
    };
    let mut sentences = match claim {
        Claim::Service(claim) if seen.has("expect.no_service") => {
            no_service(&claim.service, run, language)
        }
        Claim::Service(claim) => of_service(claim, &seen, language),
        Claim::Node(claim) => of_node(claim, &seen, language),
        Claim::Quorum(true) => vec![say!(
            language,
            "The managers have no quorum.",
            "매니저에 쿼럼이 없습니다."
        )],
        Claim::Page(it) => vec![output(&format!("curl {}", it.address), &seen, language)],
        // The output of a shell script would mean nothing to a learner, so show only the goal's
        // `why` text.
        Claim::Output(it) if it.line.contains(['|', ';', '$', '{']) => Vec::new(),
        Claim::Output(it) => vec![output(&it.line, &seen, language)],
        Claim::Traffic(_) if seen.count("failed").is_some_and(|it| it > 0) => {
            let count = seen.count("failed").unwrap_or_default();
            let s = plural(count);
            vec![say!(
                language,
                "The clients lose {count} request{s}.",
                "요청 {count}개가 실패합니다."
            )]
        }
        _ => {
            let seen = quote(&judgement.seen);
            vec![say!(
                language,
                "Your swarm has {seen}.",
                "현재 스웜의 상태: {seen}."
            )]
        }
    };
    if let (When::At(_) | When::Always { .. }, Some(at), Some(first)) =
        (goal.when, judgement.at, sentences.first_mut())
    {
        let at = moment(at);
        *first = say!(language, "At {at}: {first}", "{at} 시점: {first}");
    }
    if let Some((present, first)) = present.zip(sentences.first_mut())
        && judgement.at.is_none_or(|at| at > present)
    {
        *first = say!(
            language,
            "If you type nothing more, this will be the result. {first}",
            "더 입력하지 않으면 결과는 이렇게 됩니다. {first}"
        );
    }
    sentences
}

fn output(line: &str, seen: &SeenValues<'_>, language: &str) -> String {
    let text = seen.text("error").or_else(|| seen.text("output"));
    let title = text
        .as_deref()
        .and_then(|it| it.lines().find(|it| it.contains("<title>")));
    let line = quote(line);
    match title.or(text.as_deref()).map(quote) {
        Some(text) => say!(language, "{line} prints {text}.", "{line}의 출력: {text}."),
        None => say!(
            language,
            "{line} prints nothing.",
            "{line} 명령이 아무것도 출력하지 않습니다."
        ),
    }
}

fn no_service(name: &str, run: &Simulation, language: &str) -> Vec<String> {
    let swarm = run.swarm();
    let others = swarm.kernel.store.services().map(|it| it.name().to_owned());
    let mut sentences = vec![
        match &others.filter(|it| it != name).collect::<Vec<_>>()[..] {
            [] => say!(
                language,
                "There is no service `{name}`.",
                "`{name}` 서비스가 없습니다."
            ),
            others => {
                let others = quotes(others, language);
                say!(
                    language,
                    "There is no service `{name}`, only {others}.",
                    "`{name}` 서비스가 없습니다. 있는 서비스: {others}."
                )
            }
        },
    ];
    let mut containers = swarm.standalones().iter();
    if let Some(it) = containers.find(|it| !it.was_task() && it.container.runs_at(swarm.kernel.now))
    {
        let (name, host) = (&it.name, &it.host);
        sentences.push(say!(
            language,
            "Your container `{name}` belongs to `{host}` alone: the swarm does not manage it.",
            "`{name}` 컨테이너는 `{host}` 서버에만 속하고, 스웜이 관리하지 않습니다."
        ));
    }
    sentences
}

fn texts(value: Option<impl ToString>) -> Vec<String> {
    Vec::from_iter(value.map(|it| it.to_string()))
}

fn of_service(claim: &ServiceClaim, seen: &SeenValues<'_>, language: &str) -> Vec<String> {
    let (name, mut sentences) = (&claim.service, Vec::new());
    if claim.exists == Some(false) {
        sentences.push(say!(
            language,
            "The service `{name}` still exists.",
            "`{name}` 서비스가 아직 있습니다."
        ));
    }
    let place = claim
        .node
        .as_ref()
        .map(|node| say!(language, " on `{node}`", "`{node}`에서 "))
        .unwrap_or_default();
    for (what, wanted) in claim.counts() {
        if let Some((wanted, count)) = wanted
            .zip(seen.count(what))
            .filter(|(it, count)| !it.holds(*count))
        {
            let (what, wanted, s) = (
                term(what, language),
                amount(wanted, language),
                plural(count),
            );
            sentences.push(say!(
                language,
                "`{name}` has {count} {what} task{s}{place}; the goal is {wanted}.",
                "{place}{what} `{name}`의 태스크는 {count}개입니다. 목표는 {wanted}입니다."
            ));
            break;
        }
    }
    if let Some(wanted) = claim.image.as_deref().map(familiar) {
        let fits = |it: &str| {
            wanted
                .strip_suffix('*')
                .map_or(it == wanted, |start| it.starts_with(start))
        };
        let images = seen.text("image").unwrap_or_default();
        if let Some(image) = images.split_whitespace().find(|it| !fits(it)) {
            let wanted = wanted.trim_end_matches(['*', ':']);
            sentences.push(say!(
                language,
                "`{name}` runs the image `{image}`; the goal is `{wanted}`.",
                "`{name}`의 이미지는 `{image}`입니다. 목표는 `{wanted}`입니다."
            ));
        } else if images.is_empty() && sentences.is_empty() {
            sentences.push(say!(
                language,
                "No task of `{name}` is running.",
                "실행 중인 `{name}`의 태스크가 없습니다."
            ));
        }
    }
    let mounts = seen.text("mounts").unwrap_or_default();
    for mount in claim
        .mounts
        .iter()
        .filter(|it| !mounts.split(' ').any(|own| own.ends_with(*it)))
    {
        sentences.push(say!(
            language,
            "`{name}` lacks the mount `{mount}`.",
            "`{name}`에 `{mount}` 마운트가 없습니다."
        ));
    }
    let wanted = [
        ("update", texts(claim.update)),
        ("reserved CPUs", texts(claim.reserves.cpus)),
        ("reserved memory", texts(claim.reserves.memory)),
    ];
    sentences.extend(seen.mismatches(name, &wanted, language));
    sentences
}

fn of_node(claim: &NodeClaim, seen: &SeenValues<'_>, language: &str) -> Vec<String> {
    let name = &claim.node;
    let roles = claim
        .role
        .iter()
        .flat_map(|it| &it.0)
        .map(|it| it.as_str().to_owned())
        .collect::<Vec<_>>();
    if seen.has("expect.no_node") || seen.text("role").as_deref() == Some("none") {
        return vec![say!(
            language,
            "`{name}` is not in the swarm.",
            "`{name}` 노드가 스웜에 없습니다."
        )];
    } else if roles == ["none"] {
        return vec![say!(
            language,
            "`{name}` is in the list of nodes.",
            "`{name}` 노드가 노드 목록에 있습니다."
        )];
    }
    let wanted = [
        ("role", roles),
        ("state", texts(claim.state)),
        ("availability", texts(claim.availability)),
    ];
    seen.mismatches(name, &wanted, language)
}
