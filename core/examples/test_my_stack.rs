//! Test a stack: deploy it, and check what runs.
//!
//! `cargo run -p swarmlab-core --example test_my_stack`

#![expect(clippy::print_stdout, reason = "an example shows its result")]

use swarmlab_core::lab::{Error, Lab};

const SHOP: &str = "
services:
  web:
    image: nginx
    deploy: {replicas: 3}
  db:
    image: postgres
    deploy:
      placement: {constraints: [node.role == manager]}
";

fn main() -> Result<(), Error> {
    // In a test of your own: `.files(|name| std::fs::read_to_string(name).ok())`.
    let lab = Lab::cluster(1, 2).files(|name| (name == "shop.yml").then(|| SHOP.to_owned()));
    let mut swarm = lab.start()?;
    swarm.docker("docker stack deploy --detach -c shop.yml shop")?;
    swarm.converge()?;

    assert_eq!(swarm.available("shop_web")?, 3);
    for task in swarm.tasks("shop_db")? {
        assert_eq!(task.node.as_deref(), Some("manager1"));
    }

    // A file that does not exist is an error, like everything else that fails.
    let error = swarm.docker("docker stack deploy --detach -c shpo.yml shop");
    println!("{}", error.expect_err("there is no such file"));
    Ok(())
}
