//! No stack file causes a panic, and printed stacks can be loaded again.

use proptest::prelude::*;
use swarmlab_core::internal::docker::compose;
use swarmlab_core::internal::docker::compose::Purpose;
use swarmlab_core::internal::shell::HostShells;

use crate::inputs::broken::{breaks, broken, config};

/// Valid files of all kinds, to be corrupted.
const FILES: [&str; 8] = [
    include_str!("../../data/stacks/voting-app.yml"),
    include_str!("../../data/stacks/wordpress.yml"),
    include_str!("../../data/stacks/monitoring.yml"),
    include_str!("../../data/stacks/traefik.yml"),
    include_str!("../../data/stacks/elk.yml"),
    include_str!("../../data/stacks/kafka.yml"),
    include_str!("../../data/stacks/minio.yml"),
    include_str!("../../data/stacks/gitea.yml"),
];

/// Loads a file, deploys it and prints it. The output is loaded again, and has to be the same for
/// valid files. Corrupted ones may differ: docker prints a list of networks as keys, which limits
/// what it can contain.
fn try_all(text: &str, is_good: bool) {
    let mut client = HostShells::default();
    client.write("x.yml", text);
    let names = ["x.yml".to_owned()];
    let _ = compose::further_files(&client, &names);
    for purpose in [
        Purpose::Deploy,
        Purpose::Print { interpolates: true },
        Purpose::Print {
            interpolates: false,
        },
    ] {
        let Ok(config) = compose::load_files(&client, &names, purpose) else {
            continue;
        };
        let _ = compose::networks("s", &config);
        for service in &config.services {
            let _ = compose::convert_service("s", service, &config);
        }
        let printed = compose::to_yaml(&config);
        if purpose == (Purpose::Print { interpolates: true }) {
            // Dollar signs from substituted variables would be substituted again.
            client.write("y.yml", printed.replace('$', "$$"));
            let again = compose::load_files(&client, &["y.yml".to_owned()], purpose);
            match again {
                Ok(again) => assert!(!is_good || compose::to_yaml(&again) == printed, "{printed}"),
                Err(error) => assert!(!is_good, "{}\n{printed}", error.message),
            }
        }
    }
}

#[test]
fn good_files_are_printed_and_read_again() {
    for file in FILES {
        try_all(file, true);
    }
}

proptest! {
    #![proptest_config(config(300))]

    #[test]
    fn any_text_is_an_answer(text in "\\PC{0,200}") {
        let mut client = HostShells::default();
        client.write("x.yml", text.as_str());
        let _ = compose::load_files(&client, &["x.yml".to_owned()], Purpose::Deploy);
    }

    #[test]
    fn broken_files_are_answers(file in 0..FILES.len(), breaks in breaks()) {
        try_all(&broken(FILES[file], &breaks), false);
    }
}
