//! Recognises a service that may be a database although its image is not well known.
//!
//! The signs prove nothing, because a client often has the variables of its database too. So they
//! lead to no finding, and only keep a restart out of a patch.

use crate::state::engine::{WellKnownImage, image_name};
use crate::state::model::{ContainerSpec, Mount, MountType, Service};
use crate::swarm::container_data::{is_within, variable};

/// What the images of one database have in common, whoever publishes them.
struct DatabaseFamily {
    /// The names of images, without their publishers.
    image_names: &'static [&'static str],
    variable_prefixes: &'static [&'static str],
    port: u32,
    data_directories: &'static [&'static str],
    /// The variable that names another data directory.
    directory_variable: Option<&'static str>,
}

const FAMILIES: [DatabaseFamily; 6] = [
    DatabaseFamily {
        image_names: &[
            "postgres",
            "postgresql",
            "postgis",
            "pgvector",
            "timescaledb",
        ],
        variable_prefixes: &["POSTGRES_", "POSTGRESQL_", "PGDATA"],
        port: 5432,
        data_directories: &["/var/lib/postgresql/data", "/bitnami/postgresql"],
        directory_variable: Some("PGDATA"),
    },
    DatabaseFamily {
        image_names: &[
            "mysql",
            "mysql-server",
            "mariadb",
            "percona",
            "percona-server",
        ],
        variable_prefixes: &["MYSQL_", "MARIADB_"],
        port: 3306,
        data_directories: &["/var/lib/mysql", "/bitnami/mysql", "/bitnami/mariadb"],
        directory_variable: None,
    },
    DatabaseFamily {
        image_names: &["mongo", "mongodb"],
        variable_prefixes: &["MONGO_INITDB_", "MONGODB_"],
        port: 27017,
        data_directories: &["/data/db", "/bitnami/mongodb"],
        directory_variable: None,
    },
    DatabaseFamily {
        image_names: &["elasticsearch", "opensearch"],
        variable_prefixes: &["discovery.", "ELASTIC_PASSWORD", "ES_JAVA_OPTS"],
        port: 9200,
        data_directories: &[
            "/usr/share/elasticsearch/data",
            "/usr/share/opensearch/data",
            "/bitnami/elasticsearch/data",
        ],
        directory_variable: None,
    },
    DatabaseFamily {
        image_names: &["redis", "redis-stack", "redis-stack-server", "valkey"],
        variable_prefixes: &["REDIS_PASSWORD", "REDIS_ARGS", "REDIS_AOF_"],
        port: 6379,
        data_directories: &["/data", "/bitnami/redis/data"],
        directory_variable: None,
    },
    DatabaseFamily {
        image_names: &["rabbitmq"],
        variable_prefixes: &["RABBITMQ_DEFAULT_", "RABBITMQ_ERLANG_COOKIE"],
        port: 5672,
        data_directories: &["/var/lib/rabbitmq", "/bitnami/rabbitmq/mnesia"],
        directory_variable: None,
    },
];

/// The endings of the variables that only tell a client where its database is.
const ADDRESS_ENDINGS: [&str; 5] = ["_HOST", "_HOSTNAME", "_PORT", "_URI", "_URL"];

/// Whether a service looks like a database, and no mount is known to hold the data of one.
pub(super) fn may_be_unsaved_database(service: &Service) -> bool {
    let container = &service.spec.task.container;
    let is_known_program = WellKnownImage::of(container.origin()).is_some_and(|image| {
        image.starts_server(container) || image.data_path(container).is_some()
    });

    !is_known_program
        && FAMILIES
            .iter()
            .any(|family| family.is_suggested_by(service) && !family.is_saved_in(container))
}

impl DatabaseFamily {
    fn is_suggested_by(&self, service: &Service) -> bool {
        let container = &service.spec.task.container;
        let mut ports = service.spec.endpoint.iter().flat_map(|it| &it.ports);

        self.image_names.contains(&image_name(container.origin()))
            || container.env.iter().any(|entry| self.has_variable(entry))
            || ports.any(|port| port.target_port == self.port || port.published_port == self.port)
    }

    /// Whether an entry of `environment` may configure the server.
    fn has_variable(&self, entry: &str) -> bool {
        let name = entry.split('=').next().unwrap_or(entry);
        self.variable_prefixes.iter().any(|it| name.starts_with(it))
            && !ADDRESS_ENDINGS.iter().any(|it| name.ends_with(it))
    }

    /// Whether a mount that outlives its task holds the whole data directory.
    fn is_saved_in(&self, container: &ContainerSpec) -> bool {
        let chosen_directory = self
            .directory_variable
            .and_then(|name| variable(container, name))
            .filter(|path| !path.is_empty());

        let mounts = container.mounts.iter();
        mounts
            .filter(|mount| !mount.read_only && mount.kind != MountType::Tmpfs)
            .any(|mount| match chosen_directory {
                Some(directory) => self.holds(mount, directory),
                None => self.data_directories.iter().any(|it| self.holds(mount, it)),
            })
    }

    fn holds(&self, mount: &Mount, directory: &str) -> bool {
        // The image may declare a volume at its usual directory, which hides any mount above it.
        let is_hidden = self
            .data_directories
            .iter()
            .any(|usual| is_within(directory, usual) && !is_within(&mount.target, usual));
        is_within(directory, &mount.target) && !is_hidden
    }
}
