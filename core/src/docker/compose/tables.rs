//! The table of the keys of stack files. Everything else in this module follows it: which keys are
//! valid, what their normal form is, how files are merged, and in which order `docker stack config`
//! prints them.
//!
//! Upstream: docker/cli `cli/compose/schema/data/config_schema_v3.*.json` for what is valid,
//! `cli/compose/types/types.go` for the order and for the keys that are omitted when empty. The
//! number before a key is the minor version that introduced it: `8` means 3.8.

use super::normal::Form;
use super::schema::Repeats::{Allowed, Refused};
use super::schema::Schema::{self, As, Duration, Either, Is, List, OneOf, Port, Size, Unchecked};
use super::schema::{Key, KeyEffect, Map, Others, PrintRule, Type};

const TEXT: Schema = As(Form::Text, &Is(&[Type::Text]));
const NUMBER: Schema = Is(&[Type::Number]);
const INTEGER: Schema = Is(&[Type::Integer]);
const BOOL: Schema = Is(&[Type::Bool]);
const TEXTS: Schema = List(&TEXT, Allowed);
/// A list without duplicates.
const SET: Schema = List(&TEXT, Refused);
const TEXT_OR_SET: Schema = As(Form::Texts, &Either(&[TEXT, SET]));
const TEXT_OR_TEXTS: Schema = Either(&[TEXT, TEXTS]);
const COMMAND: Schema = As(Form::Command, &TEXT_OR_TEXTS);
const COUNT: Schema = As(Form::Count, &INTEGER);
const SCALAR: Schema = Is(&[Type::Text, Type::Number, Type::Null]);
/// `key: value` or `- key=value`.
const PAIRS: Schema = Either(&[SCALARS, SET]);
const LABELS: Schema = As(Form::Labels, &PAIRS);
const VARIABLES: Schema = As(Form::Variables, &PAIRS);
const HOSTS: Schema = As(Form::Hosts, &PAIRS);

const fn key(since: u8, name: &'static str, value: Schema) -> Key {
    Key {
        name,
        since,
        value,
        printed: PrintRule::Filled,
        effect: KeyEffect::Used,
    }
}

/// A key for which docker distinguishes an empty value from none: a pointer in its types, or a
/// collection that is merged by a key.
const fn optional(since: u8, name: &'static str, value: Schema) -> Key {
    Key {
        printed: PrintRule::Given,
        ..key(since, name, value)
    }
}

const fn always(since: u8, name: &'static str, value: Schema) -> Key {
    Key {
        printed: PrintRule::Always,
        ..key(since, name, value)
    }
}

/// A key that docker warns about when a stack is deployed.
const fn unsupported(since: u8, name: &'static str, value: Schema) -> Key {
    Key {
        effect: KeyEffect::Unsupported,
        ..key(since, name, value)
    }
}

const CLOSED: Map = Map {
    keys: &[],
    others: Others::Refused,
    extensions_since: None,
    required: &[],
    or: &[],
};

const SCALARS: Schema = Schema::Map(&Map {
    others: Others::AnyKey(&SCALAR),
    ..CLOSED
});
const OPTIONS: Schema = As(
    Form::Labels,
    &Schema::Map(&Map {
        others: Others::AnyKey(&Is(&[Type::Text, Type::Number])),
        ..CLOSED
    }),
);

/// The schema of a whole file.
pub(super) const FILE: Schema = Schema::Map(&Map {
    keys: &[
        key(0, "version", TEXT),
        key(0, "services", Schema::Map(&SERVICES)),
        key(0, "networks", Schema::Map(&NETWORKS)),
        key(0, "volumes", Schema::Map(&VOLUMES)),
        key(1, "secrets", Schema::Map(&SECRETS)),
        key(3, "configs", Schema::Map(&CONFIGS)),
    ],
    extensions_since: Some(4),
    ..CLOSED
});

const SERVICES: Map = Map {
    others: Others::Names(&Schema::Map(&SERVICE)),
    ..CLOSED
};
const NETWORKS: Map = Map {
    others: Others::LooseNames(&Schema::Map(&NETWORK)),
    ..CLOSED
};
const VOLUMES: Map = Map {
    others: Others::Names(&Schema::Map(&VOLUME)),
    ..CLOSED
};
const SECRETS: Map = Map {
    others: Others::Names(&Schema::Map(&SECRET)),
    ..CLOSED
};
const CONFIGS: Map = Map {
    others: Others::Names(&Schema::Map(&CONFIG)),
    ..CLOSED
};

pub(super) const SERVICE: Map = Map {
    keys: &[
        unsupported(
            0,
            "build",
            As(Form::Short(&BUILD), &Either(&[TEXT, Schema::Map(&BUILD)])),
        ),
        key(0, "cap_add", SET),
        key(0, "cap_drop", SET),
        unsupported(9, "cgroupns_mode", TEXT),
        unsupported(0, "cgroup_parent", TEXT),
        key(0, "command", COMMAND),
        optional(3, "configs", REFERENCES),
        Key {
            effect: KeyEffect::Deprecated("Setting the container name is not supported."),
            ..key(0, "container_name", TEXT)
        },
        key(3, "credential_spec", Schema::Map(&CREDENTIAL_SPEC)),
        key(0, "depends_on", SET),
        key(0, "deploy", Schema::Map(&DEPLOY)),
        unsupported(0, "devices", SET),
        key(0, "dns", TEXT_OR_SET),
        key(0, "dns_search", TEXT_OR_SET),
        unsupported(0, "domainname", TEXT),
        key(0, "entrypoint", COMMAND),
        key(0, "environment", VARIABLES),
        key(0, "env_file", TEXT_OR_SET),
        Key {
            effect: KeyEffect::Deprecated(
                "Exposing ports is unnecessary - services on the same network can access each \
                 other's containers on any port.",
            ),
            ..key(
                0,
                "expose",
                As(
                    Form::Texts,
                    &List(&Is(&[Type::Text, Type::Number]), Refused),
                ),
            )
        },
        unsupported(0, "external_links", SET),
        key(0, "extra_hosts", HOSTS),
        key(0, "hostname", TEXT),
        optional(0, "healthcheck", Schema::Map(&HEALTHCHECK)),
        key(0, "image", TEXT),
        optional(7, "init", BOOL),
        unsupported(0, "ipc", TEXT),
        key(5, "isolation", TEXT),
        key(0, "labels", LABELS),
        unsupported(0, "links", SET),
        optional(0, "logging", As(Form::Logging, &Schema::Map(&LOGGING))),
        unsupported(0, "mac_address", TEXT),
        unsupported(0, "network_mode", TEXT),
        key(
            0,
            "networks",
            As(
                Form::Networks(&SERVICE_NETWORK),
                &Either(&[SET, Schema::Map(&SERVICE_NETWORKS)]),
            ),
        ),
        key(13, "oom_score_adj", As(Form::Unread, &INTEGER)),
        unsupported(0, "pid", Is(&[Type::Text, Type::Null])),
        optional(2, "ports", As(Form::Ports, &List(&PORT, Refused))),
        key(
            0,
            "ports",
            As(
                Form::Ports,
                &List(&Port(&[Type::Text, Type::Number]), Refused),
            ),
        ),
        unsupported(0, "privileged", BOOL),
        key(0, "read_only", BOOL),
        unsupported(0, "restart", TEXT),
        optional(1, "secrets", REFERENCES),
        unsupported(0, "security_opt", SET),
        unsupported(
            0,
            "shm_size",
            As(Form::Text, &Is(&[Type::Number, Type::Text])),
        ),
        key(0, "stdin_open", BOOL),
        optional(0, "stop_grace_period", Duration),
        key(0, "stop_signal", TEXT),
        key(0, "sysctls", LABELS),
        key(0, "tmpfs", TEXT_OR_SET),
        key(0, "tty", BOOL),
        key(0, "ulimits", As(Form::Ulimits, &Schema::Map(&ULIMITS))),
        key(0, "user", TEXT),
        unsupported(0, "userns_mode", TEXT),
        optional(
            2,
            "volumes",
            As(
                Form::Mounts,
                &List(&Either(&[TEXT, Schema::Map(&MOUNT)]), Allowed),
            ),
        ),
        key(0, "volumes", As(Form::Mounts, &SET)),
        key(0, "working_dir", TEXT),
    ],
    extensions_since: Some(7),
    ..CLOSED
};

const BUILD: Map = Map {
    keys: &[
        key(0, "context", TEXT),
        key(0, "dockerfile", TEXT),
        key(0, "args", VARIABLES),
        key(3, "labels", LABELS),
        key(2, "cache_from", SET),
        key(9, "extra_hosts", HOSTS),
        key(4, "network", TEXT),
        key(4, "target", TEXT),
        key(
            5,
            "shm_size",
            As(Form::Unread, &Is(&[Type::Integer, Type::Text])),
        ),
    ],
    others: Others::ToleratedSince(11),
    ..CLOSED
};

/// Secrets or configs that a service uses.
const REFERENCES: Schema = As(
    Form::References,
    &List(
        &As(
            Form::Short(&REFERENCE),
            &Either(&[TEXT, Schema::Map(&REFERENCE)]),
        ),
        Allowed,
    ),
);

const REFERENCE: Map = Map {
    keys: &[
        key(0, "source", TEXT),
        key(0, "target", TEXT),
        key(0, "uid", TEXT),
        key(0, "gid", TEXT),
        optional(0, "mode", As(Form::Count, &NUMBER)),
    ],
    others: Others::Tolerated,
    ..CLOSED
};

const CREDENTIAL_SPEC: Map = Map {
    keys: &[
        key(8, "config", TEXT),
        key(0, "file", TEXT),
        key(0, "registry", TEXT),
    ],
    ..CLOSED
};

const HEALTHCHECK: Map = Map {
    keys: &[
        key(0, "test", As(Form::Test, &TEXT_OR_TEXTS)),
        optional(0, "timeout", Duration),
        optional(0, "interval", Duration),
        optional(0, "retries", As(Form::Count, &NUMBER)),
        optional(4, "start_period", Duration),
        optional(12, "start_interval", Duration),
        key(0, "disable", BOOL),
    ],
    ..CLOSED
};

const LOGGING: Map = Map {
    keys: &[
        key(0, "driver", TEXT),
        optional(0, "options", As(Form::Labels, &SCALARS)),
    ],
    ..CLOSED
};

const SERVICE_NETWORKS: Map = Map {
    others: Others::Names(&Either(&[Schema::Map(&SERVICE_NETWORK), Is(&[Type::Null])])),
    ..CLOSED
};

const SERVICE_NETWORK: Map = Map {
    keys: &[
        key(0, "aliases", SET),
        key(13, "driver_opts", OPTIONS),
        key(0, "ipv4_address", TEXT),
        key(0, "ipv6_address", TEXT),
    ],
    ..CLOSED
};

const PORT: Schema = Either(&[
    Port(&[Type::Number]),
    Port(&[Type::Text]),
    Schema::Map(&Map {
        keys: &[
            key(0, "mode", TEXT),
            key(0, "target", COUNT),
            key(0, "published", COUNT),
            key(0, "protocol", TEXT),
        ],
        ..CLOSED
    }),
]);

const ULIMITS: Map = Map {
    others: Others::Words(&Either(&[
        INTEGER,
        Schema::Map(&Map {
            keys: &[key(0, "soft", INTEGER), key(0, "hard", INTEGER)],
            required: &["soft", "hard"],
            ..CLOSED
        }),
    ])),
    ..CLOSED
};

pub(super) const MOUNT: Map = Map {
    keys: &[
        key(0, "type", TEXT),
        key(0, "source", TEXT),
        key(0, "target", TEXT),
        key(0, "read_only", BOOL),
        key(0, "consistency", TEXT),
        optional(
            0,
            "bind",
            Schema::Map(&tolerant(&[key(0, "propagation", TEXT)])),
        ),
        optional(
            0,
            "volume",
            Schema::Map(&tolerant(&[
                key(0, "nocopy", BOOL),
                key(0, "subpath", Unchecked(&TEXT)),
            ])),
        ),
        optional(6, "tmpfs", Schema::Map(&tolerant(&[key(0, "size", Size)]))),
    ],
    required: &["type"],
    ..CLOSED
};

const fn tolerant(keys: &'static [Key]) -> Map {
    Map {
        keys,
        others: Others::Tolerated,
        ..CLOSED
    }
}

const DEPLOY: Map = Map {
    keys: &[
        key(0, "mode", TEXT),
        optional(0, "replicas", COUNT),
        key(0, "labels", LABELS),
        optional(0, "update_config", Schema::Map(&UPDATE_CONFIG)),
        optional(7, "rollback_config", Schema::Map(&UPDATE_CONFIG)),
        key(0, "resources", Schema::Map(&RESOURCES)),
        optional(0, "restart_policy", Schema::Map(&RESTART_POLICY)),
        key(0, "placement", Schema::Map(&PLACEMENT)),
        key(2, "endpoint_mode", TEXT),
    ],
    or: &[Type::Null],
    ..CLOSED
};

const UPDATE_CONFIG: Map = Map {
    keys: &[
        optional(0, "parallelism", COUNT),
        key(0, "delay", Duration),
        key(0, "failure_action", TEXT),
        key(0, "monitor", Duration),
        key(0, "max_failure_ratio", As(Form::Ratio, &NUMBER)),
        key(4, "order", OneOf(&["start-first", "stop-first"])),
    ],
    ..CLOSED
};

const RESOURCES: Map = Map {
    keys: &[
        optional(
            0,
            "limits",
            Schema::Map(&Map {
                keys: &[
                    key(0, "cpus", TEXT),
                    key(0, "memory", BYTES),
                    key(9, "pids", INTEGER),
                ],
                ..CLOSED
            }),
        ),
        optional(
            0,
            "reservations",
            Schema::Map(&Map {
                keys: &[
                    key(0, "cpus", TEXT),
                    key(0, "memory", BYTES),
                    key(5, "generic_resources", List(&GENERIC_RESOURCE, Allowed)),
                ],
                ..CLOSED
            }),
        ),
    ],
    ..CLOSED
};

const BYTES: Schema = As(Form::Bytes, &TEXT);

const GENERIC_RESOURCE: Schema = Schema::Map(&Map {
    keys: &[optional(
        0,
        "discrete_resource_spec",
        Schema::Map(&Map {
            keys: &[always(0, "kind", TEXT), always(0, "value", NUMBER)],
            ..CLOSED
        }),
    )],
    ..CLOSED
});

const RESTART_POLICY: Map = Map {
    keys: &[
        key(0, "condition", TEXT),
        optional(0, "delay", Duration),
        optional(0, "max_attempts", COUNT),
        optional(0, "window", Duration),
    ],
    ..CLOSED
};

const PLACEMENT: Map = Map {
    keys: &[
        key(0, "constraints", TEXTS),
        key(
            3,
            "preferences",
            List(
                &Schema::Map(&Map {
                    keys: &[key(0, "spread", TEXT)],
                    ..CLOSED
                }),
                Allowed,
            ),
        ),
        key(8, "max_replicas_per_node", COUNT),
    ],
    ..CLOSED
};

/// `true`, or a mapping with a name.
const EXTERNAL_NAME: Map = Map {
    keys: &[key(0, "name", TEXT)],
    or: &[Type::Bool],
    ..CLOSED
};
const EXTERNAL: Schema = As(Form::External, &Schema::Map(&EXTERNAL_NAME));
const EXTERNAL_FILE: Schema = As(
    Form::External,
    &Schema::Map(&Map {
        others: Others::Tolerated,
        ..EXTERNAL_NAME
    }),
);

pub(super) const NETWORK: Map = Map {
    keys: &[
        key(5, "name", TEXT),
        key(0, "driver", TEXT),
        key(0, "driver_opts", OPTIONS),
        key(
            0,
            "ipam",
            Schema::Map(&Map {
                keys: &[
                    key(0, "driver", TEXT),
                    key(
                        0,
                        "config",
                        List(
                            &Schema::Map(&Map {
                                keys: &[key(0, "subnet", TEXT)],
                                ..CLOSED
                            }),
                            Allowed,
                        ),
                    ),
                ],
                ..CLOSED
            }),
        ),
        key(0, "external", EXTERNAL),
        key(0, "internal", BOOL),
        key(2, "attachable", BOOL),
        key(0, "labels", LABELS),
    ],
    extensions_since: Some(7),
    or: &[Type::Null],
    ..CLOSED
};

pub(super) const VOLUME: Map = Map {
    keys: &[
        key(4, "name", TEXT),
        key(0, "driver", TEXT),
        key(0, "driver_opts", OPTIONS),
        key(0, "external", EXTERNAL),
        key(0, "labels", LABELS),
        optional(10, "x-cluster-spec", Schema::Map(&CLUSTER_SPEC)),
    ],
    extensions_since: Some(7),
    or: &[Type::Null],
    ..CLOSED
};

/// The extensions of a whole file, without its keys.
pub(super) const EXTENSIONS: Map = Map {
    extensions_since: Some(4),
    ..CLOSED
};

/// The cluster volume options of a volume.
const CLUSTER_SPEC: Map = tolerant(&[
    key(0, "group", TEXT),
    optional(0, "access_mode", Schema::Map(&ACCESS_MODE)),
    optional(
        0,
        "accessibility_requirements",
        Schema::Map(&tolerant(&[
            key(0, "requisite", TOPOLOGIES),
            key(0, "preferred", TOPOLOGIES),
        ])),
    ),
    optional(
        0,
        "capacity_range",
        Schema::Map(&tolerant(&[
            key(0, "required_bytes", BYTES),
            key(0, "limit_bytes", BYTES),
        ])),
    ),
    key(
        0,
        "secrets",
        Unchecked(&List(
            &Schema::Map(&tolerant(&[key(0, "key", TEXT), key(0, "secret", TEXT)])),
            Allowed,
        )),
    ),
    key(0, "availability", TEXT),
]);

const TOPOLOGIES: Schema = List(
    &Schema::Map(&tolerant(&[key(0, "segments", LABELS)])),
    Allowed,
);

const ACCESS_MODE: Map = tolerant(&[
    key(0, "scope", TEXT),
    key(0, "sharing", TEXT),
    optional(
        0,
        "mount_volume",
        Schema::Map(&tolerant(&[
            key(0, "fs_type", TEXT),
            key(0, "mount_flags", TEXTS),
        ])),
    ),
    optional(0, "block_volume", Schema::Map(&tolerant(&[]))),
]);

pub(super) const SECRET: Map = Map {
    keys: &[
        key(5, "name", TEXT),
        key(0, "file", TEXT),
        key(0, "external", EXTERNAL_FILE),
        key(0, "labels", LABELS),
        key(8, "driver", TEXT),
        key(8, "driver_opts", OPTIONS),
        key(8, "template_driver", TEXT),
    ],
    extensions_since: Some(7),
    ..CLOSED
};

pub(super) const CONFIG: Map = Map {
    keys: &[
        key(5, "name", TEXT),
        key(0, "file", TEXT),
        key(0, "external", EXTERNAL_FILE),
        key(0, "labels", LABELS),
        key(8, "template_driver", TEXT),
    ],
    extensions_since: Some(7),
    ..CLOSED
};
