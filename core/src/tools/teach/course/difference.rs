//! Says how a run differs from a goal that it misses.

use super::words::{amount, moment, plural, quote, quotes, say, term};
use crate::base::time::SimTime;
use crate::run::scenario::{Claim, Expectation, NodeClaim, ServiceClaim, When};
use crate::run::simulation::{Judgement, SeenValue, Simulation};
use crate::state::registry::familiar;

/// The values that the run observed, such as task counts, when it evaluated a goal.
struct SeenValues<'j>(&'j [SeenValue]);

impl SeenValues<'_> {
    fn lacks_service(&self) -> bool {
        self.0
            .iter()
            .any(|it| matches!(it, SeenValue::NoService(_)))
    }

    fn is_outside_of_swarm(&self) -> bool {
        self.0.iter().any(|it| matches!(it, SeenValue::NoNode(_)))
            || self.text("role").as_deref() == Some("none")
    }

    fn count(&self, property: &str) -> Option<u64> {
        self.0.iter().find_map(|value| match *value {
            SeenValue::Count { what, count } if what == property => Some(count),
            _ => None,
        })
    }

    /// Returns the observed text of a property, unless it is empty.
    fn text(&self, property: &str) -> Option<String> {
        self.0.iter().find_map(|value| match value {
            SeenValue::Text { what, text } if *what == property && !text.is_empty() => {
                Some(text.clone())
            }
            _ => None,
        })
    }

    /// Returns a sentence for each property in `wanted` whose observed value is none of the wanted
    /// ones. A property without wanted values is not a part of the goal.
    fn mismatches(
        &self,
        name: &str,
        wanted: &[(&str, Vec<String>)],
        language: &str,
    ) -> Vec<String> {
        let mut sentences = Vec::new();
        for (what, values) in wanted {
            let seen = self.text(what);
            if values.is_empty() || seen.as_ref().is_some_and(|it| values.contains(it)) {
                continue;
            }

            let what = term(what, language);
            let seen = quotes(seen.as_slice(), language);
            let values = quotes(values, language);
            sentences.push(say!(
                language,
                "The {what} of `{name}` is {seen}; the goal is {values}.",
                "`{name}`의 {what}: {seen}. 목표는 {values}입니다."
            ));
        }
        sentences
    }
}

/// Describes how a finished run missed a goal. The list is empty if the observed values would not
/// help a learner. What happens after `forecast_from` is worded as a forecast, because the learner
/// can still prevent it.
pub(super) fn describe(
    goal: &Expectation,
    goal_index: usize,
    run: &Simulation,
    forecast_from: Option<SimTime>,
    language: &str,
) -> Vec<String> {
    let judgement = &run.judgements()[goal_index];
    let seen = SeenValues(run.seen_values(goal_index));
    let mut sentences = describe_claim(&goal.claim, judgement, &seen, run, language);
    let Some(first) = sentences.first_mut() else {
        return sentences;
    };

    // The first sentence says when the goal is missed, and whether that is still to come.
    if matches!(goal.when, When::At(_) | When::Always { .. })
        && let Some(at) = judgement.at
    {
        let at = moment(at);
        *first = say!(language, "At {at}: {first}", "{at} 시점: {first}");
    }
    if let Some(now) = forecast_from
        && judgement.at.is_none_or(|at| at > now)
    {
        *first = say!(
            language,
            "If you type nothing more, this will be the result. {first}",
            "더 입력하지 않으면 결과는 이렇게 됩니다. {first}"
        );
    }
    sentences
}

/// Returns sentences that contrast a failed claim with the values that `judgement` has observed.
fn describe_claim(
    claim: &Claim,
    judgement: &Judgement,
    seen: &SeenValues<'_>,
    run: &Simulation,
    language: &str,
) -> Vec<String> {
    // A claim with a tolerance is described as the claim that it wraps.
    let claim = match claim {
        Claim::Tolerant(tolerant) => &tolerant.claim,
        claim => claim,
    };

    match claim {
        Claim::Service(claim) if seen.lacks_service() => {
            describe_missing_service(&claim.service, run, language)
        }
        Claim::Service(claim) => describe_service(claim, seen, language),
        Claim::Node(claim) => describe_node(claim, seen, language),
        Claim::Quorum(true) => vec![say!(
            language,
            "The managers have no quorum.",
            "매니저에 쿼럼이 없습니다."
        )],
        Claim::Page(claim) => {
            let line = format!("curl {}", claim.address);
            vec![describe_output(&line, seen, language)]
        }
        // The output of a shell script would mean nothing to a learner, so show only the goal's
        // `why` text.
        Claim::Output(claim) if claim.line.contains(['|', ';', '$', '{']) => Vec::new(),
        Claim::Output(claim) => vec![describe_output(&claim.line, seen, language)],
        Claim::Traffic(_) if let Some(count @ 1..) = seen.count("failed") => {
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
    }
}

/// Says what a command prints. Of a web page, only the title is quoted.
fn describe_output(line: &str, seen: &SeenValues<'_>, language: &str) -> String {
    let text = seen.text("error").or_else(|| seen.text("output"));
    let title = text
        .as_deref()
        .and_then(|text| text.lines().find(|line| line.contains("<title>")));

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

/// Says that there is no service `name`, and what the learner may have created instead.
fn describe_missing_service(name: &str, run: &Simulation, language: &str) -> Vec<String> {
    let swarm = run.swarm();
    let others: Vec<String> = swarm
        .kernel
        .store
        .services()
        .map(|service| service.name().to_owned())
        .filter(|other| other != name)
        .collect();

    let mut sentences = Vec::new();
    if others.is_empty() {
        sentences.push(say!(
            language,
            "There is no service `{name}`.",
            "`{name}` 서비스가 없습니다."
        ));
    } else {
        let others = quotes(&others, language);
        sentences.push(say!(
            language,
            "There is no service `{name}`, only {others}.",
            "`{name}` 서비스가 없습니다. 있는 서비스: {others}."
        ));
    }

    sentences.extend(describe_standalone_container(run, language));
    sentences
}

/// Points out a running container that the learner may have started instead of a service.
fn describe_standalone_container(run: &Simulation, language: &str) -> Option<String> {
    let swarm = run.swarm();
    let mut containers = swarm.standalones().iter();
    let running = containers.find(|it| !it.was_task() && it.container.runs_at(swarm.kernel.now))?;

    let name = &running.name;
    let host = &running.host;
    Some(say!(
        language,
        "Your container `{name}` belongs to `{host}` alone: the swarm does not manage it.",
        "`{name}` 컨테이너는 `{host}` 서버에만 속하고, 스웜이 관리하지 않습니다."
    ))
}

fn texts(value: Option<impl ToString>) -> Vec<String> {
    Vec::from_iter(value.map(|it| it.to_string()))
}

/// Describes the first number of tasks that is not as a claim wants it.
fn describe_wrong_count(
    claim: &ServiceClaim,
    seen: &SeenValues<'_>,
    language: &str,
) -> Option<String> {
    let name = &claim.service;
    let place = match &claim.node {
        Some(node) => say!(language, " on `{node}`", "`{node}`에서 "),
        None => String::new(),
    };

    for (what, wanted) in claim.counts() {
        if let Some(wanted) = wanted
            && let Some(count) = seen.count(what)
            && !wanted.holds(count)
        {
            let what = term(what, language);
            let wanted = amount(wanted, language);
            let s = plural(count);
            return Some(say!(
                language,
                "`{name}` has {count} {what} task{s}{place}; the goal is {wanted}.",
                "{place}{what} `{name}`의 태스크는 {count}개입니다. 목표는 {wanted}입니다."
            ));
        }
    }
    None
}

/// Returns whether an image is the wanted one, whose name may end with the wildcard `*`.
fn is_wanted_image(image: &str, wanted: &str) -> bool {
    match wanted.strip_suffix('*') {
        Some(prefix) => image.starts_with(prefix),
        None => image == wanted,
    }
}

/// Describes the first of the space-separated `images` of a service that is not the wanted one.
fn describe_wrong_image(name: &str, images: &str, wanted: &str, language: &str) -> Option<String> {
    let image = images
        .split_whitespace()
        .find(|image| !is_wanted_image(image, wanted))?;
    let wanted = wanted.trim_end_matches(['*', ':']);
    Some(say!(
        language,
        "`{name}` runs the image `{image}`; the goal is `{wanted}`.",
        "`{name}`의 이미지는 `{image}`입니다. 목표는 `{wanted}`입니다."
    ))
}

fn describe_missing_mounts(
    claim: &ServiceClaim,
    seen: &SeenValues<'_>,
    language: &str,
) -> Vec<String> {
    let name = &claim.service;
    let mounts = seen.text("mounts").unwrap_or_default();
    let is_mounted = |mount: &str| mounts.split(' ').any(|it| it.ends_with(mount));

    let mut sentences = Vec::new();
    for mount in claim.mounts.iter().filter(|mount| !is_mounted(mount)) {
        sentences.push(say!(
            language,
            "`{name}` lacks the mount `{mount}`.",
            "`{name}`에 `{mount}` 마운트가 없습니다."
        ));
    }
    sentences
}

/// Returns a sentence for each part of a claim about a service that the `seen` values contradict.
fn describe_service(claim: &ServiceClaim, seen: &SeenValues<'_>, language: &str) -> Vec<String> {
    let name = &claim.service;
    let mut sentences = Vec::new();
    if claim.exists == Some(false) {
        sentences.push(say!(
            language,
            "The service `{name}` still exists.",
            "`{name}` 서비스가 아직 있습니다."
        ));
    }
    sentences.extend(describe_wrong_count(claim, seen, language));

    if let Some(wanted) = claim.image.as_deref().map(familiar) {
        let images = seen.text("image").unwrap_or_default();
        sentences.extend(describe_wrong_image(name, &images, &wanted, language));

        // Without a running task there is no image to compare. Say so only if no other sentence
        // explains the miss yet.
        if images.is_empty() && sentences.is_empty() {
            sentences.push(say!(
                language,
                "No task of `{name}` is running.",
                "실행 중인 `{name}`의 태스크가 없습니다."
            ));
        }
    }
    sentences.extend(describe_missing_mounts(claim, seen, language));

    let wanted = [
        ("update", texts(claim.update)),
        ("reserved CPUs", texts(claim.reserves.cpus)),
        ("reserved memory", texts(claim.reserves.memory)),
    ];
    sentences.extend(seen.mismatches(name, &wanted, language));
    sentences
}

/// Returns a sentence for each part of a claim about a node that the `seen` values contradict. The
/// role `none` means that the machine is not in the swarm.
fn describe_node(claim: &NodeClaim, seen: &SeenValues<'_>, language: &str) -> Vec<String> {
    let name = &claim.node;
    let wanted_roles = claim
        .role
        .iter()
        .flat_map(|roles| &roles.0)
        .map(|role| role.as_str().to_owned())
        .collect::<Vec<_>>();

    if seen.is_outside_of_swarm() {
        return vec![say!(
            language,
            "`{name}` is not in the swarm.",
            "`{name}` 노드가 스웜에 없습니다."
        )];
    }
    if wanted_roles == ["none"] {
        return vec![say!(
            language,
            "`{name}` is in the list of nodes.",
            "`{name}` 노드가 노드 목록에 있습니다."
        )];
    }

    let wanted = [
        ("role", wanted_roles),
        ("state", texts(claim.state)),
        ("availability", texts(claim.availability)),
    ];
    seen.mismatches(name, &wanted, language)
}
