// SPDX-License-Identifier: Apache-2.0

public import WireProtocol

extension Admin {
    public static let configList = UnaryMethod<ConfigListRequest, ConfigListResponse>(0x0140, "ConfigList")
    public static let configDescribe =
        UnaryMethod<ConfigDescribeRequest, ConfigDescribeResponse>(0x0141, "ConfigDescribe")
    public static let configAlter =
        UnaryMethod<ConfigAlterRequest, ConfigAlterResponse>(0x0142, "ConfigAlter", isMutating: true)
    public static let configExplain = UnaryMethod<ConfigExplainRequest, ConfigExplainResponse>(0x0143, "ConfigExplain")

    /// What a config belongs to.
    public enum ConfigResourceType: UInt32, MessageEnum {
        /// Not set; the request is refused.
        case unspecified = 0
        /// A topic, by name.
        case topic = 1
        /// A broker, by node id; an empty name is the default of all brokers.
        case broker = 2
        /// A consumer group, by id (KIP-848).
        case group = 3
        /// A subscription to metrics of clients, by its name (KIP-714).
        case clientMetrics = 4
    }

    /// One thing that has configs.
    public struct ConfigResource: Message {
        public var type = ConfigResourceType.unspecified  // field 1
        public var name = ""  // field 2
        public init() {}
    }

    /// Where a value comes from; Kafka's numbers up to 8.
    public enum ConfigOrigin: UInt32, MessageEnum {
        /// Not known.
        case unspecified = 0
        /// Set on the topic.
        case topic = 1
        /// Set on this broker while running.
        case broker = 2
        /// Set on all brokers while running.
        case brokerDefault = 3
        /// Set when the broker started, by unknown means.
        case staticBroker = 4
        /// Built in.
        case defaultValue = 5
        /// Set on the subscription to metrics of clients.
        case clientMetrics = 7
        /// Set on the group.
        case group = 8
        /// Flag or `--set` at the start.
        case commandLine = 20
        /// `MYELIN_…` variable at the start.
        case environment = 21
        /// Configuration file at the start.
        case file = 22
    }

    /// One config of one resource.
    public struct ConfigEntry: Message {
        /// `retention.ms` …
        public var name = ""  // field 1
        /// As Kafka writes it; nil when sensitive or not set.
        public var value: String?  // field 2
        /// Where the value comes from.
        public var origin = ConfigOrigin.unspecified  // field 3
        /// Built in; nil when there is none or it is sensitive.
        public var defaultValue: String?  // field 4
        /// Whether the value is secret and never shown.
        public var isSensitive = false  // field 5
        /// Cannot be changed while running.
        public var isReadOnly = false  // field 6
        /// Kafka's: BOOLEAN, STRING, INT, SHORT, LONG, DOUBLE, LIST, CLASS, PASSWORD.
        public var type = ""  // field 7
        /// What it does; only when asked for.
        public var documentation = ""  // field 8
        /// What the value was chosen from, strongest first; only when asked for.
        public var synonyms: [ConfigSynonym] = []  // field 9
        /// The allowed values; empty if the config is not limited to a list.
        public var validValues: [String] = []  // field 10
        public init() {}
    }

    /// One candidate for a value.
    public struct ConfigSynonym: Message {
        /// The config's name at that origin, such as `log.retention.ms` for `retention.ms`.
        public var name = ""  // field 1
        /// nil when sensitive.
        public var value: String?  // field 2
        /// Where it is set.
        public var origin = ConfigOrigin.unspecified  // field 3
        public init() {}
    }

    /// Asks which configs a kind of resource knows.
    public struct ConfigListRequest: Message {
        public var type = ConfigResourceType.unspecified  // field 1
        public init() {}
    }

    /// The configs, without the values of any one resource.
    public struct ConfigListResponse: Message {
        /// Ascending by name; value is the built-in default, documentation filled.
        public var entries: [ConfigEntry] = []  // field 1
        public init() {}
    }

    /// Asks for the configs of resources.
    public struct ConfigDescribeRequest: Message {
        /// Must not be empty.
        public var resources: [ConfigResource] = []  // field 1
        /// Limits the result to these names; empty means all.
        public var names: [String] = []  // field 2
        /// Fills `documentation`.
        public var includesDocumentation = false  // field 3
        /// Fills `synonyms`.
        public var includesSynonyms = false  // field 4
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 5
        public init() {}
    }

    /// One entry per resource, in the order asked.
    public struct ConfigDescribeResponse: Message {
        /// In the order asked.
        public var resources: [ConfigDescription] = []  // field 1
        public init() {}
    }

    /// The configs of one resource.
    public struct ConfigDescription: Message {
        public var resource = ConfigResource()  // field 1
        /// Ascending by name.
        public var entries: [ConfigEntry] = []  // field 2
        /// Why the resource could not be described.
        public var error: RPCError?  // field 3
        public init() {}
    }

    /// How a config is changed (KIP-339); Kafka's numbers plus one.
    public enum ConfigOperation: UInt32, MessageEnum {
        /// Not set; the request is refused.
        case unspecified = 0
        /// Takes the value.
        case set = 1
        /// Goes back to the default.
        case delete = 2
        /// Adds to a list.
        case append = 3
        /// Takes from a list.
        case subtract = 4
    }

    /// One change.
    public struct ConfigAlteration: Message {
        /// Which config.
        public var name = ""  // field 1
        public var operation = ConfigOperation.unspecified  // field 2
        /// Empty for `delete`.
        public var value = ""  // field 3
        public init() {}
    }

    /// Changes configs; each resource succeeds or fails alone.
    public struct ConfigAlterRequest: Message {
        /// Must not be empty.
        public var resources: [ConfigResourceAlteration] = []  // field 1
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 2
        /// Fills `loss`. It needs `validateOnly`.
        public var countsLosses = false  // field 3 since 2
        /// The caller is about to make the change, so a refusal is audited despite `validateOnly`.
        public var precedesChange = false  // field 4 since 2 ignorable
        public init() {}
    }

    /// Changes to one resource, all or none.
    public struct ConfigResourceAlteration: Message {
        public var resource = ConfigResource()  // field 1
        public var alterations: [ConfigAlteration] = []  // field 2
        public init() {}
    }

    /// The outcome for each resource, in the order asked.
    public struct ConfigAlterResponse: Message {
        /// In the order asked.
        public var resources: [ConfigOutcome] = []  // field 1
        public init() {}
    }

    /// The outcome for one resource.
    public struct ConfigOutcome: Message {
        public var resource = ConfigResource()  // field 1
        /// Why the operation failed. If set, nothing was changed.
        public var error: RPCError?  // field 2
        /// The records that the change would destroy; nil if there are none.
        public var loss: Flaw?  // field 3 since 2
        public init() {}
    }

    /// Asks why a config has the value it has.
    public struct ConfigExplainRequest: Message {
        public var resource = ConfigResource()  // field 1
        public var name = ""  // field 2
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 3
        public init() {}
    }

    /// The value with everything that led to it: documentation, default, synonyms.
    public struct ConfigExplainResponse: Message {
        /// All fields filled.
        public var entry = ConfigEntry()  // field 1
        public init() {}
    }
}
