//! What is known about an image fails a task, and what is guessed does not.

use std::fmt::Write as _;

use expect_test::expect;

use crate::Played;

/// For each service, whether a task fails and what is assumed.
fn fates(is_well_known: bool, services: &[&str]) -> String {
    let mut told = String::new();
    for words in services {
        let Played { verdict, .. } = Played::of(&format!(
            "cluster: {{managers: 1}}\nwell_known_images: {is_well_known}\nuntil: 2m\nsteps:\n- run: |\n    \
             docker service create -d --name it --health-interval 2s {words}"
        ));
        let fate = if verdict.findings.iter().all(|it| !it.id.contains("loop")) {
            "runs"
        } else {
            "fails"
        };
        let _ = writeln!(told, "{fate}: {words}");
        for it in verdict.assumed.iter().filter(|it| it.kind != "image") {
            let _ = writeln!(told, "  ? {}: {}", it.kind, it.subjects.join(", "));
        }
    }
    told
}

#[test]
fn a_health_check_needs_its_program() {
    let services = [
        "--health-cmd 'curl -f localhost' httpd:2.4",
        "--health-cmd 'wget -qO- localhost' httpd:2.4",
        "--health-cmd 'curl -f localhost || wget -qO- localhost' httpd:2.4-alpine",
        "--health-cmd 'curl -f localhost' nginx:alpine",
        "--health-cmd '/usr/bin/curl -f localhost' nginx:alpine-slim",
        "--health-cmd 'curl -f localhost' nginx:1.14",
        "--health-cmd 'curl -f localhost' team/app",
    ];
    expect![[r#"
        fails: --health-cmd 'curl -f localhost' httpd:2.4
        fails: --health-cmd 'wget -qO- localhost' httpd:2.4
        runs: --health-cmd 'curl -f localhost || wget -qO- localhost' httpd:2.4-alpine
        runs: --health-cmd 'curl -f localhost' nginx:alpine
        fails: --health-cmd '/usr/bin/curl -f localhost' nginx:alpine-slim
        runs: --health-cmd 'curl -f localhost' nginx:1.14
          ? program: it (curl)
        runs: --health-cmd 'curl -f localhost' team/app
          ? port: it (80)
          ? program: it (curl)
        runs: --health-cmd 'curl -f localhost' httpd:2.4
          ? well-known-image: it runs httpd:2.4, which has no curl for its health check
          ? program: it (curl)
    "#]]
    .assert_eq(&(fates(true, &services) + &fates(false, &services[..1])));
}

#[test]
fn the_data_directory_goes_by_tag() {
    let services = [
        "/data postgres:17",
        "/data postgres:18-alpine",
        "/data postgres",
        "/data -e PGDATA=/var/lib/postgresql/data postgres:18",
        " postgres:18",
    ]
    .map(|it| format!("-e POSTGRES_PASSWORD=x --mount src=data,dst=/var/lib/postgresql{it}"));
    let services = services.each_ref().map(String::as_str);
    expect![[r#"
        runs: -e POSTGRES_PASSWORD=x --mount src=data,dst=/var/lib/postgresql/data postgres:17
        fails: -e POSTGRES_PASSWORD=x --mount src=data,dst=/var/lib/postgresql/data postgres:18-alpine
        runs: -e POSTGRES_PASSWORD=x --mount src=data,dst=/var/lib/postgresql/data postgres
          ? image-version: it (postgres 18 needs its volume at /var/lib/postgresql)
        runs: -e POSTGRES_PASSWORD=x --mount src=data,dst=/var/lib/postgresql/data -e PGDATA=/var/lib/postgresql/data postgres:18
        runs: -e POSTGRES_PASSWORD=x --mount src=data,dst=/var/lib/postgresql postgres:18
        runs: -e POSTGRES_PASSWORD=x --mount src=data,dst=/var/lib/postgresql/data postgres:18-alpine
          ? well-known-image: it runs postgres:18-alpine, which exits unless its volume is at /var/lib/postgresql
    "#]].assert_eq(&(fates(true, &services) + &fates(false, &services[1..2])));
}

#[test]
fn a_database_exits_without_the_secret_that_it_names() {
    let services = [
        "/run/secrets/pw postgres:17",
        "/run/secrets/pw --mount type=bind,src=/etc/pw,dst=/run/secrets postgres:17",
        "/etc/pw postgres:17",
    ]
    .map(|it| format!("-e POSTGRES_PASSWORD_FILE={it}"));
    let services = services.each_ref().map(String::as_str);
    expect![[r#"
        fails: -e POSTGRES_PASSWORD_FILE=/run/secrets/pw postgres:17
        runs: -e POSTGRES_PASSWORD_FILE=/run/secrets/pw --mount type=bind,src=/etc/pw,dst=/run/secrets postgres:17
        runs: -e POSTGRES_PASSWORD_FILE=/etc/pw postgres:17
        runs: -e POSTGRES_PASSWORD_FILE=/run/secrets/pw postgres:17
          ? well-known-image: it runs postgres:17, which exits because the service lacks the secret that POSTGRES_PASSWORD_FILE names
    "#]].assert_eq(&(fates(true, &services) + &fates(false, &services[..1])));
}

#[test]
fn a_file_that_may_exist_fails_no_task() {
    let services = [
        "--mount type=bind,src=/opt/a,dst=/a alpine sh /a",
        "--mount type=bind,src=/opt/a,dst=/a alpine /a",
        "--mount type=bind,src=/opt/a,dst=/a app sh -c '. /a && exec app'",
        "--mount type=bind,src=/opt/a,dst=/a app sh -c 'cp /a /b && exec app'",
        "--mount type=bind,src=/opt/a,dst=/a app sh -c 'chmod +x /a && /a'",
        "--mount type=bind,src=/opt/a,dst=/a alpine sh -c 'test -f /a && sleep 1d'",
        "alpine sh -c 'echo job | crontab -; crond -f'",
        "--mount type=volume,src=data,dst=/a alpine sh /a",
        "--health-cmd 'test -f /spool/ready' app",
        "--health-cmd 'grep -q ok /spool/state || exit 1' --mount type=tmpfs,dst=/spool app",
        "--health-cmd 'test -d /spool/x && test -S /spool/socket' python:3 python work.py",
        "--health-cmd 'test ! -f /spool/sick' app",
        "--health-cmd 'test -e /var/run/nginx.pid' nginx",
        "--health-cmd 'test -f /spool/ready' nginx",
        "--health-cmd 'test -f /spool/ready' alpine sleep 1d",
    ];
    expect![[r#"
        runs: --mount type=bind,src=/opt/a,dst=/a alpine sh /a
          ? server: it (/a)
        runs: --mount type=bind,src=/opt/a,dst=/a alpine /a
          ? server: it (/a)
        runs: --mount type=bind,src=/opt/a,dst=/a app sh -c '. /a && exec app'
          ? server: it (/a)
        runs: --mount type=bind,src=/opt/a,dst=/a app sh -c 'cp /a /b && exec app'
          ? server: it (needs /b)
        runs: --mount type=bind,src=/opt/a,dst=/a app sh -c 'chmod +x /a && /a'
          ? server: it (/a)
        runs: --mount type=bind,src=/opt/a,dst=/a alpine sh -c 'test -f /a && sleep 1d'
          ? server: it (needs /a)
        runs: alpine sh -c 'echo job | crontab -; crond -f'
          ? server: it (crontab)
        fails: --mount type=volume,src=data,dst=/a alpine sh /a
        runs: --health-cmd 'test -f /spool/ready' app
          ? health-check: it (/spool/ready)
        runs: --health-cmd 'grep -q ok /spool/state || exit 1' --mount type=tmpfs,dst=/spool app
          ? health-check: it (/spool/state)
        runs: --health-cmd 'test -d /spool/x && test -S /spool/socket' python:3 python work.py
          ? server: it (python)
          ? health-check: it (/spool/x)
        runs: --health-cmd 'test ! -f /spool/sick' app
          ? absent: it (/spool/sick)
        runs: --health-cmd 'test -e /var/run/nginx.pid' nginx
          ? health-check: it (/var/run/nginx.pid)
        fails: --health-cmd 'test -f /spool/ready' nginx
          ? absent: it (/spool/ready)
        fails: --health-cmd 'test -f /spool/ready' alpine sleep 1d
    "#]]
    .assert_eq(&fates(true, &services));
}

#[test]
fn only_the_method_trust_lets_postgres_start_without_a_password() {
    for (method, replicas) in [("trust", "1/1"), ("scram-sha-256", "0/1")] {
        let played = Played::of(&format!(
            "cluster: {{managers: 1}}
well_known_images: true
steps: [{{run: docker service create -d --name db --restart-condition none -e POSTGRES_HOST_AUTH_METHOD={method} postgres:16}}]"
        ));
        assert_eq!(
            played.prints("docker service ls --format '{{.Replicas}}'"),
            replicas
        );
    }
}
