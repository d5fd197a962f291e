//! The line that nginx logs for a request, in the format `main` of its official image.
//!
//! Left out: the error log, health checks, the clients of `traffic`, and servers that configure
//! their own log.

use std::net::Ipv4Addr;

use super::{Fetch, Page};
use crate::base::ids::TaskId;
use crate::docker::container_fs::{container_files, image_of};
use crate::state::registry::uses_well_known;
use crate::swarm::Swarm;

impl Fetch {
    pub(super) fn log_access(&self, swarm: &mut Swarm, task: TaskId, page: &Page) {
        if !uses_well_known(&swarm.kernel.settings)
            || swarm.mesh.contacts.is_probe
            || image_of(swarm, task) != "nginx"
        {
            return;
        }
        let configuration = container_files(swarm, task).tree("/etc/nginx");
        let is_elsewhere = |line: &str| {
            line.contains("access_log")
                && !["#", "/var/log/nginx/access.log", "/dev/stdout"]
                    .iter()
                    .any(|it| line.contains(it))
        };
        if configuration
            .iter()
            .any(|(_, text)| text.lines().any(is_elsewhere))
        {
            return;
        }
        let date = swarm.kernel.now.to_rfc1123();
        let [_, day, month, year, clock, _] = date.split(' ').collect::<Vec<_>>()[..] else {
            return;
        };
        let Self {
            method, agent, url, ..
        } = self;
        let source = self
            .source
            .as_ref()
            .map_or_else(|| "-".to_owned(), Ipv4Addr::to_string);
        let bytes = if method == "HEAD" { 0 } else { page.body.len() };
        let line = format!(
            "{source} - - [{day}/{month}/{year}:{clock} +0000] \"{method} {} HTTP/1.1\" {} {bytes} \"-\" \"{agent}\" \"-\"\n",
            url.path, page.status
        );
        swarm.log_request(task, &line);
    }
}
