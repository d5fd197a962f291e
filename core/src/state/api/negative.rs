//! Negative values in the spec of a service (SwarmKit `manager/controlapi/service.go`).
//!
//! The model has unsigned numbers, so flags, stack files and request bodies are checked before they
//! become a spec.

/// A value that clients send with its sign.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Signed {
    /// The flag of `docker service create`.
    pub flag: &'static str,
    /// The path of the value below a service in a stack file.
    pub key: &'static str,
    /// The path of the value in a request body.
    pub pointer: &'static str,
    /// The manager's error for a negative value; empty if it accepts one.
    message: &'static str,
}

macro_rules! signed {
    ($($flag:literal $key:literal $pointer:literal $message:literal)+) => {
        &[$(Signed { flag: $flag, key: $key, pointer: $pointer, message: $message }),+]
    };
}

impl Signed {
    /// All signed values, in the order in which a manager checks them.
    pub(crate) const ALL: &[Self] = signed! {
        "restart-delay" "deploy.restart_policy.delay" "/TaskTemplate/RestartPolicy/Delay"
            "TaskSpec: restart-delay cannot be negative"
        "restart-window" "deploy.restart_policy.window" "/TaskTemplate/RestartPolicy/Window"
            "TaskSpec: restart-window cannot be negative"
        "health-interval" "healthcheck.interval" "/TaskTemplate/ContainerSpec/Healthcheck/Interval"
            "ContainerSpec: Interval in HealthConfig cannot be less than 1ms"
        "health-timeout" "healthcheck.timeout" "/TaskTemplate/ContainerSpec/Healthcheck/Timeout"
            "ContainerSpec: Timeout in HealthConfig cannot be less than 1ms"
        "health-start-period" "healthcheck.start_period"
            "/TaskTemplate/ContainerSpec/Healthcheck/StartPeriod"
            "ContainerSpec: StartPeriod in HealthConfig cannot be less than 1ms"
        "health-start-interval" "healthcheck.start_interval"
            "/TaskTemplate/ContainerSpec/Healthcheck/StartInterval"
            "ContainerSpec: StartInterval in HealthConfig cannot be less than 1ms"
        "health-retries" "healthcheck.retries" "/TaskTemplate/ContainerSpec/Healthcheck/Retries"
            "ContainerSpec: Retries in HealthConfig cannot be negative"
        "update-delay" "deploy.update_config.delay" "/UpdateConfig/Delay"
            "TaskSpec: update-delay cannot be negative"
        "update-monitor" "deploy.update_config.monitor" "/UpdateConfig/Monitor"
            "TaskSpec: update-monitor cannot be negative"
        "rollback-delay" "deploy.rollback_config.delay" "/RollbackConfig/Delay" ""
        "rollback-monitor" "deploy.rollback_config.monitor" "/RollbackConfig/Monitor" ""
        "stop-grace-period" "stop_grace_period" "/TaskTemplate/ContainerSpec/StopGracePeriod" ""
    };

    /// Whether a real manager refuses a negative value. The others are not simulated.
    pub(crate) const fn is_invalid(&self) -> bool {
        !self.message.is_empty()
    }

    /// The error for a negative value.
    pub(crate) fn error(&self) -> String {
        match self.message {
            "" => format!("a negative {} is not simulated", self.flag),
            message => format!("rpc error: code = InvalidArgument desc = {message}"),
        }
    }
}
