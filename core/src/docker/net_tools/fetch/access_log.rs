//! The line that nginx logs for a request, in the format `main` of its official image.
//!
//! Left out: the error log, health checks, the clients of `traffic`, and servers that configure
//! their own log.

use std::net::Ipv4Addr;

use super::{Fetch, Page};
use crate::base::ids::TaskId;
use crate::docker::container_fs::{container_files, image_of};
use crate::swarm::Swarm;

impl Fetch {
    pub(super) fn log_access(&self, swarm: &mut Swarm, task: TaskId, page: &Page) {
        let is_logged = swarm.kernel.settings.uses_well_known_images
            && !swarm.mesh.contacts.is_probe
            && image_of(swarm, task) == "nginx"
            && !configures_own_log(swarm, task);
        if !is_logged {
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
            "{source} - - [{day}/{month}/{year}:{clock} +0000] \"{method} {} HTTP/1.1\" {} {bytes} \
             \"-\" \"{agent}\" \"-\"\n",
            url.path, page.status
        );
        swarm.log_request(task, &line);
    }
}

fn configures_own_log(swarm: &Swarm, task: TaskId) -> bool {
    let configuration = container_files(swarm, task).tree("/etc/nginx");
    configuration
        .iter()
        .any(|(_, text)| text.lines().any(redirects_access_log))
}

/// Whether a line of nginx's configuration takes the access log away from standard output.
fn redirects_access_log(line: &str) -> bool {
    line.contains("access_log")
        && !line.contains('#')
        && !line.contains("/var/log/nginx/access.log")
        && !line.contains("/dev/stdout")
}
