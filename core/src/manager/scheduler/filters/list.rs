//! The `filters!` macro: combines all filters, their findings and their changes into one enum each.

macro_rules! filters {
    ($($kind:ident = $filter:ty,)+) => {
        /// The number of filters.
        pub(crate) const FILTER_COUNT: usize = [$(stringify!($kind)),+].len();

        /// All filters, in pipeline order.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        #[serde(rename_all = "kebab-case")]
        #[expect(missing_docs, reason = "documented in the module's own file")]
        pub enum FilterKind {
            $($kind,)+
        }

        impl FilterKind {
            /// All filters, in pipeline order.
            pub const ALL: [Self; FILTER_COUNT] = [$(Self::$kind),+];

            /// A short name for tables.
            pub fn title(self) -> Message {
                match self { $(Self::$kind => <$filter>::title(),)+ }
            }

            /// SwarmKit's error text for a number of nodes that fail this filter.
            pub fn explain(self, nodes: u32) -> String {
                match self { $(Self::$kind => <$filter>::explain(nodes),)+ }
            }
        }

        /// A filter compiled for a task.
        #[derive(Clone, Debug)]
        enum Compiled {
            $($kind($filter),)+
        }

        impl Compiled {
            fn depends_on_tasks(&self) -> bool {
                match self { $(Self::$kind(_) => <$filter>::DEPENDS_ON_TASKS,)+ }
            }

            /// Compiles the filters that apply to a task, in pipeline order.
            fn all(task: &Task) -> Vec<Self> {
                let compiled = [$(<$filter>::compile(task).map(Self::$kind)),+];
                compiled.into_iter().flatten().collect()
            }

            fn kind(&self) -> FilterKind {
                match self { $(Self::$kind(_) => FilterKind::$kind,)+ }
            }

            #[inline]
            fn check(&self, context: &FilterContext<'_>, evidence: &mut impl Evidence) -> bool {
                match self { $(Self::$kind(filter) => filter.check(context, evidence),)+ }
            }
        }

        /// A failed comparison, with both sides.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        #[serde(untagged)]
        #[cfg_attr(feature = "schema", schemars(rename = "Finding"))]
        pub enum Mismatch {
            $($kind(<$filter as Filter>::Finding),)+
        }

        impl Mismatch {
            /// The comparison in words.
            pub fn message(&self) -> Message {
                match self { $(Self::$kind(finding) => <$filter>::describe(finding),)+ }
            }

            /// Changes that would each make the comparison succeed.
            pub fn changes(&self, task: &Task, info: &NodeInfo) -> Vec<AnyChange> {
                match self {
                    $(Self::$kind(finding) => {
                        let changes = <$filter>::changes(finding, task, info).into_iter();
                        changes.map(AnyChange::$kind).collect()
                    })+
                }
            }
        }

        impl fmt::Display for Mismatch {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.message().fmt(f)
            }
        }

        $(impl From<<$filter as Filter>::Finding> for Mismatch {
            fn from(finding: <$filter as Filter>::Finding) -> Self {
                Self::$kind(finding)
            }
        })+

        /// A change suggested by one of the filters.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        #[serde(untagged)]
        pub enum AnyChange {
            $($kind(<$filter as Filter>::Change),)+
        }

        impl FilterChange for AnyChange {
            fn effort(&self) -> u32 {
                match self { $(Self::$kind(change) => change.effort(),)+ }
            }

            fn describe(&self, node: &str) -> Message {
                match self { $(Self::$kind(change) => change.describe(node),)+ }
            }

            fn apply(&self, trial: &mut Trial) {
                match self { $(Self::$kind(change) => change.apply(trial),)+ }
            }

            fn moves_others(&self) -> bool {
                match self { $(Self::$kind(change) => change.moves_others(),)+ }
            }

            fn flag(&self) -> Option<UpdateFlag> {
                match self { $(Self::$kind(change) => change.flag(),)+ }
            }
        }
    };
}
