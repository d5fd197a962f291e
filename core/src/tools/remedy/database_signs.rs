//! Recognises a service that may be a database although its image is not well known.
//!
//! The signs prove nothing, because a client often has the variables of its database too. So they
//! lead to no finding, and only keep a restart out of a patch.

use crate::state::engine::{WellKnownImage, image_name};
use crate::state::model::Service;

/// The signs by which a service is recognised as one database, in an image of any publisher.
struct DatabaseFamily {
    /// The names of images, without their publishers.
    image_names: &'static [&'static str],
    variable_prefixes: &'static [&'static str],
    port: u32,
}

const FAMILIES: &[DatabaseFamily] = &[
    DatabaseFamily {
        image_names: &[
            "postgres",
            "postgresql",
            "postgis",
            "pgvector",
            "timescaledb",
            "timescaledb-ha",
        ],
        variable_prefixes: &["POSTGRES_", "POSTGRESQL_", "PGDATA"],
        port: 5432,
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
    },
    DatabaseFamily {
        image_names: &["mongo", "mongodb"],
        variable_prefixes: &["MONGO_INITDB_", "MONGODB_"],
        port: 27017,
    },
    DatabaseFamily {
        image_names: &["elasticsearch", "opensearch"],
        variable_prefixes: &["discovery.", "ELASTIC_PASSWORD", "ES_JAVA_OPTS"],
        port: 9200,
    },
    DatabaseFamily {
        image_names: &[
            "redis",
            "redis-stack",
            "redis-stack-server",
            "valkey",
            "keydb",
            "dragonfly",
        ],
        variable_prefixes: &["REDIS_PASSWORD", "REDIS_ARGS", "REDIS_AOF_"],
        port: 6379,
    },
    DatabaseFamily {
        image_names: &["rabbitmq"],
        variable_prefixes: &["RABBITMQ_DEFAULT_", "RABBITMQ_ERLANG_COOKIE"],
        port: 5672,
    },
    DatabaseFamily {
        image_names: &["azure-sql-edge"],
        variable_prefixes: &["MSSQL_", "SA_PASSWORD"],
        port: 1433,
    },
    DatabaseFamily {
        image_names: &["oracle-xe", "oracle-free"],
        variable_prefixes: &["ORACLE_"],
        port: 1521,
    },
    DatabaseFamily {
        image_names: &["clickhouse", "clickhouse-server"],
        variable_prefixes: &["CLICKHOUSE_"],
        port: 8123,
    },
    DatabaseFamily {
        image_names: &["cockroach"],
        variable_prefixes: &["COCKROACH_"],
        port: 26257,
    },
    DatabaseFamily {
        image_names: &["cassandra", "scylla"],
        variable_prefixes: &["CASSANDRA_"],
        port: 9042,
    },
    DatabaseFamily {
        image_names: &["couchdb"],
        variable_prefixes: &["COUCHDB_"],
        port: 5984,
    },
    DatabaseFamily {
        image_names: &["influxdb"],
        variable_prefixes: &["INFLUXDB_", "DOCKER_INFLUXDB_"],
        port: 8086,
    },
    DatabaseFamily {
        image_names: &["neo4j"],
        variable_prefixes: &["NEO4J_"],
        port: 7687,
    },
    DatabaseFamily {
        image_names: &["qdrant"],
        variable_prefixes: &["QDRANT__"],
        port: 6333,
    },
    DatabaseFamily {
        image_names: &["meilisearch"],
        variable_prefixes: &["MEILI_"],
        port: 7700,
    },
    DatabaseFamily {
        image_names: &["questdb"],
        variable_prefixes: &["QDB_"],
        port: 8812,
    },
];

/// The endings of the variables that only tell a client where its database is.
const ADDRESS_ENDINGS: [&str; 5] = ["_HOST", "_HOSTNAME", "_PORT", "_URI", "_URL"];

/// Whether the name of a service's image is that of a database, in any registry or namespace.
pub(crate) fn has_database_image(service: &Service) -> bool {
    let name = image_name(service.spec.task.container.origin());
    FAMILIES.iter().any(|it| it.image_names.contains(&name))
}

/// Whether an unknown image looks like a database. Publishers and versions differ in where they keep
/// the data, so no mount is known to hold it.
pub(super) fn may_be_unsaved_database(service: &Service) -> bool {
    let container = &service.spec.task.container;
    let is_known_program = WellKnownImage::of(container.origin()).is_some_and(|image| {
        image.starts_server(container) || image.data_path(container).is_some()
    });

    !is_known_program
        && FAMILIES
            .iter()
            .any(|family| family.is_suggested_by(service))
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
}
