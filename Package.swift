// swift-tools-version: 6.2
import PackageDescription

// Each target lists exactly the modules that it imports; `infra/ci/architecture` checks that.

/// How a release build compiles a target. The optimizer takes four fifths of a module's build time, so it is kept for
/// the code that records pass through (docs/contributing/decisions/0032-build.md).
enum Optimization {
    /// Not optimized: administration, the portal, the tool, tests.
    case off
    case on
    /// Also without run-time checks of exclusive access, which take 8 % of a small request's time. Debug builds and
    /// the sanitizers keep them.
    case unchecked

    var settings: [SwiftSetting] {
        switch self {
        // Without the second flag, another compiler would check the same sources only to write the module's interface.
        case .off: [.unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"], .when(configuration: .release))]
        case .on: []
        case .unchecked: [.unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release))]
        }
    }
}

// Everywhere: Swift 6, imports are private unless they say otherwise, warnings are errors.
let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .treatAllWarnings(as: .error),
]

/// The package of each module that is not ours.
let packages = [
    "ArgumentParser": "swift-argument-parser", "DequeModule": "swift-collections", "GRDB": "GRDB.swift",
    "GRDBSQLite": "GRDB.swift",
    "HTTPTypes": "swift-http-types", "HashTreeCollections": "swift-collections", "HeapModule": "swift-collections",
    "Hummingbird": "hummingbird", "Logging": "swift-log", "Mustache": "swift-mustache", "NIOCore": "swift-nio",
    "NIOHTTP1": "swift-nio", "NIOPosix": "swift-nio", "OrderedCollections": "swift-collections", "Yams": "Yams",
]

func dependencies(_ names: [String]) -> [Target.Dependency] {
    names.map { name in packages[name].map { .product(name: name, package: $0) } ?? .target(name: name) }
}

func cModule(_ name: String, links libraries: [String]) -> Target {
    .target(name: name, linkerSettings: libraries.map { .linkedLibrary($0) })
}

/// A library in which every unsafe expression also has to say so.
func module(
    _ name: String, _ optimization: Optimization, _ imports: [String], exclude: [String] = [], embed: [String] = []
) -> Target {
    .target(
        name: name, dependencies: dependencies(imports), exclude: exclude,
        resources: embed.map { .embedInCode($0) },
        swiftSettings: strict + [.strictMemorySafety()] + optimization.settings)
}

func library(_ name: String, in folder: String? = nil, _ optimization: Optimization, _ imports: [String]) -> Target {
    .target(
        name: name, dependencies: dependencies(imports), path: folder.map { "\($0)/\(name)" },
        swiftSettings: strict + optimization.settings)
}

func program(
    _ name: String, at path: String, _ optimization: Optimization, _ imports: [String], exclude: [String] = []
) -> Target {
    .executableTarget(
        name: name, dependencies: dependencies(imports), path: path, exclude: exclude,
        swiftSettings: strict + optimization.settings)
}

func tests(_ subject: String, in folder: String? = nil, _ imports: [String], exclude: [String] = []) -> Target {
    .testTarget(
        name: "\(subject)Tests", dependencies: dependencies(imports + ["CTestProcess"]),
        path: folder.map { "Tests/Unit/\($0)/\(subject)Tests" }, exclude: exclude,
        swiftSettings: strict + Optimization.off.settings)
}

func fuzzer(_ name: String, _ imports: [String]) -> Target {
    let target = program(name, at: "Tests/Fuzz/\(name)", .off, imports)
    // Debian's default linker cannot read what the compiler makes of libFuzzer's counters.
    target.linkerSettings = [.unsafeFlags(["-sanitize=fuzzer", "-use-ld=lld"])]
    return target
}

// The parts of the system. Each is a folder of `Modules/` and of `Tests/Unit/`.

let base: [Target] = [
    cModule("CShims", links: ["isal", "uring"]),
    cModule("CDispatchGuard", links: []),
    cModule("COpenSSL", links: ["ssl", "crypto"]),
    module("Primitives", .on, ["CShims"]),
    module("Text", .unchecked, ["Primitives"]),
    module("PersistentCollections", .off, ["HashTreeCollections"]),
    module("Cryptography", .on, ["COpenSSL"]),
    module("Certificates", .off, ["COpenSSL", "Primitives", "Cryptography"]),
    module("ClusterSecurity", .on, ["Primitives", "Text", "PersistentCollections", "Cryptography"]),
    module("TextFiles", .off, ["Primitives", "Text", "Yams"]),
    module("Telemetry", .off, ["Primitives", "Text", "Logging"]),

    tests("Primitives", ["Primitives"]),
    tests("Text", ["Primitives", "Text"]),
    tests("TextFiles", ["Text", "TextFiles"]),
    tests("Cryptography", ["Text", "Cryptography"]),
    tests("ClusterSecurity", ["Primitives", "ClusterSecurity"]),
    tests("Telemetry", ["Primitives", "Telemetry", "Logging"]),
]

let storage: [Target] = [
    cModule("CCompression", links: ["z", "zstd", "lz4", "snappy"]),
    cModule("CExpat", links: ["expat"]),
    module("RecordBatch", .on, ["CCompression", "Primitives"]),
    module("StorageEngine", .unchecked, ["CShims", "Primitives", "RecordBatch"]),
    module("Tiering", .on, ["Primitives", "RecordBatch", "StorageEngine", "DequeModule"]),
    module(
        "ObjectStorage", .off,
        ["CExpat", "Primitives", "Text", "Cryptography", "Transport", "HTTPCalls", "DequeModule"]),

    tests("RecordBatch", ["Primitives", "RecordBatch"]),
    tests("StorageEngine", ["CShims", "Primitives", "RecordBatch", "StorageEngine", "Simulation"]),
    tests("Tiering", ["Primitives", "RecordBatch", "StorageEngine", "Tiering"]),
    tests(
        "ObjectStorage",
        ["Primitives", "Text", "Cryptography", "Transport", "HTTPRouting", "HTTPCalls", "ObjectStorage", "TestServer"]),
]

let protocols: [Target] = [
    cModule("CCurl", links: ["curl"]),
    cModule("CKerberos", links: ["gssapi_krb5", "krb5"]),
    module("Kerberos", .off, ["CKerberos", "ClusterSecurity"]),
    module("KafkaProtocol", .on, ["Primitives"], exclude: ["Tables"]),
    module("KafkaAdminProtocol", .off, ["Primitives", "KafkaProtocol"]),
    module("WireProtocol", .on, ["Primitives"]),
    module("AdminProtocol", .off, ["Primitives", "WireProtocol"]),
    module(
        "Transport", .unchecked,
        ["COpenSSL", "Primitives", "Text", "Certificates", "WireProtocol", "ClusterSecurity", "NIOCore", "NIOPosix"]),
    module("HTTPRouting", .on, ["Transport", "HTTPTypes", "Hummingbird", "Logging", "NIOCore", "NIOHTTP1"]),
    module("HTTPCalls", .off, ["COpenSSL", "CCurl", "Primitives", "Text", "Transport"]),
    module(
        "TokenCheck", .off,
        ["Primitives", "Text", "Cryptography", "Certificates", "ClusterSecurity", "HTTPCalls", "Transport"]),

    tests("Kerberos", ["ClusterSecurity", "Kerberos"]),
    tests("KafkaProtocol", ["Primitives", "KafkaProtocol", "KafkaAdminProtocol"]),
    tests("WireProtocol", ["Primitives", "WireProtocol", "AdminProtocol"]),
    tests(
        "Transport",
        [
            "CShims", "COpenSSL", "Primitives", "Text", "Certificates", "WireProtocol", "AdminProtocol",
            "ClusterSecurity",
            "Transport", "TestServer",
        ]),
    tests("HTTPRouting", ["Transport", "HTTPRouting", "HTTPTypes", "Hummingbird", "Logging", "NIOCore", "NIOPosix"]),
    tests(
        "HTTPCalls",
        [
            "Primitives", "Certificates", "WireProtocol", "AdminProtocol", "Transport", "HTTPRouting", "HTTPCalls",
            "TestServer",
        ]),
    tests("TokenCheck", ["COpenSSL", "Primitives", "Text", "Cryptography", "ClusterSecurity", "TokenCheck"]),
]

let node: [Target] = [
    module("Settings", .off, ["Primitives", "Text", "ClusterSecurity"]),
    module("ServiceSettings", .off, ["Settings"]),
    module(
        "NodeRuntime", .off,
        [
            "Primitives", "Text", "WireProtocol", "AdminProtocol", "StorageEngine", "ClusterSecurity", "Settings",
            "Metadata", "Transport", "HTTPCalls", "ObjectStorage", "Telemetry",
        ]),
    module(
        "AdminPort", .off,
        ["Text", "ClusterSecurity", "Settings", "Transport", "HTTPRouting", "Telemetry", "NodeRuntime"]),

    tests("Settings", ["Primitives", "ClusterSecurity", "Settings", "ServiceSettings"]),
    tests("AdminPort", ["Text", "ClusterSecurity", "Settings", "Transport", "NodeRuntime", "AdminPort"]),
]

let coordinator: [Target] = [
    module("Consensus", .off, ["Primitives"]),
    module("Topology", .on, ["Primitives", "PersistentCollections", "Settings", "HashTreeCollections"]),
    module(
        "Metadata", .off,
        [
            "Primitives", "Cryptography", "PersistentCollections", "ClusterSecurity", "Governance", "Settings",
            "Topology", "HashTreeCollections",
        ]),
    module("PartitionControl", .on, ["Primitives", "Settings", "Metadata", "HashTreeCollections"]),
    module(
        "ClusterControl", .off,
        [
            "Primitives", "PersistentCollections", "ClusterSecurity", "Governance", "Consensus", "Settings", "Metadata",
            "PartitionControl",
        ]),
    module(
        "ControllerNode", .off,
        [
            "Primitives", "RecordBatch", "WireProtocol", "AdminProtocol", "StorageEngine", "ClusterSecurity",
            "Consensus", "Settings", "Metadata", "ClusterControl", "Transport", "Telemetry", "NodeRuntime",
        ]),

    tests("Consensus", ["Primitives", "Consensus"], exclude: ["Scenarios"]),
    tests(
        "Metadata",
        ["Primitives", "ClusterSecurity", "Governance", "Consensus", "Settings", "Metadata", "ClusterControl"]),
    tests(
        "ControllerNode",
        [
            "Primitives", "RecordBatch", "WireProtocol", "StorageEngine", "Consensus", "Settings", "Metadata",
            "ClusterControl", "Transport", "NodeRuntime", "ControllerNode", "Simulation", "TestServer",
        ]),
]

let broker: [Target] = [
    module("Replication", .on, ["Primitives", "RecordBatch"]),
    module("Groups", .on, ["Primitives", "Text"]),
    module("ShareGroups", .on, ["Primitives"]),
    module("Transactions", .on, ["Primitives"]),
    module(
        "Shard", .unchecked,
        [
            "Primitives", "Text", "RecordBatch", "KafkaProtocol", "WireProtocol", "AdminProtocol", "StorageEngine",
            "ClusterSecurity", "Governance", "Metering", "Settings", "Metadata", "ClusterControl", "Replication",
            "Groups", "ShareGroups", "Tiering", "Transactions", "SchemaRegistry", "SchemaValidation", "RecordPrivacy",
            "Transport", "ObjectStorage", "Telemetry", "NodeRuntime", "ControllerNode", "Cryptography", "DequeModule",
            "HeapModule",
        ]),
    module(
        "KafkaFrontEnd", .unchecked,
        [
            "Primitives", "RecordBatch", "KafkaProtocol", "WireProtocol", "StorageEngine", "ClusterSecurity",
            "Governance", "Settings", "Metadata", "ClusterControl", "Groups", "ShareGroups", "Transactions",
            "Transport", "HTTPCalls", "TokenCheck", "Telemetry", "NodeRuntime", "ControllerNode", "Shard",
            "Cryptography", "DequeModule", "OrderedCollections", "Kerberos",
        ]),
    module(
        "HTTPFrontEnd", .on,
        [
            "Primitives", "Text", "RecordBatch", "KafkaProtocol", "WireProtocol", "ClusterSecurity", "Settings",
            "Metadata", "ClusterControl", "SchemaRegistry", "SchemaValidation", "HTTPEvents", "Transport",
            "HTTPRouting", "NodeRuntime", "Shard", "KafkaFrontEnd", "Cryptography", "RecordText", "KafkaRouting",
            "MyelinClient",
        ]),
    module(
        "BrokerPorts", .off,
        [
            "Primitives", "WireProtocol", "ClusterSecurity", "Settings", "Metadata", "ClusterControl",
        ]),
    module(
        "Erasing", .off,
        [
            "Primitives", "Text", "Cryptography", "WireProtocol", "AdminProtocol", "Tiering", "ObjectStorage",
            "ClusterSecurity", "Settings", "Metadata", "ClusterControl", "BrokerPorts", "Replication",
        ]),
    module("Losses", .off, ["Cryptography", "AdminProtocol"]),
    module(
        "Linking", .off,
        [
            "Primitives", "Text", "Cryptography", "RecordBatch", "KafkaProtocol", "WireProtocol", "AdminProtocol",
            "ClusterSecurity", "Governance", "Settings", "Metadata", "ClusterControl", "Groups", "ShareGroups",
            "SchemaRegistry", "RegistryClient", "KafkaClient", "BrokerPorts", "Erasing", "Losses",
        ]),
    module(
        "Restoring", .off,
        [
            "Primitives", "Text", "Cryptography", "RecordBatch", "WireProtocol", "AdminProtocol", "StorageEngine",
            "Tiering", "ClusterSecurity", "Settings", "Metadata", "ClusterControl", "ShareGroups", "SchemaRegistry",
            "ObjectStorage", "BrokerPorts", "Erasing", "Losses",
        ]),
    module(
        "AdminFrontEnd", .off,
        [
            "Primitives", "Text", "RecordBatch", "KafkaProtocol", "KafkaRouting", "KafkaAdminProtocol", "WireProtocol",
            "AdminProtocol", "StorageEngine", "Replication", "Tiering", "ClusterSecurity", "Governance", "Metering",
            "Settings", "Metadata", "ClusterControl", "Groups", "ShareGroups", "Transactions", "SchemaRegistry",
            "SchemaValidation", "Transport", "HTTPCalls", "ObjectStorage", "Telemetry", "RegistryClient", "KafkaClient",
            "NodeRuntime", "ControllerNode", "Shard", "KafkaFrontEnd", "BrokerPorts", "Erasing", "Linking", "Restoring",
            "RecordPrivacy", "OrderedCollections",
        ]),
    module(
        "BrokerNode", .off,
        [
            "Primitives", "KafkaProtocol", "KafkaRouting", "KafkaAdminProtocol", "WireProtocol", "AdminProtocol",
            "StorageEngine",
            "ClusterSecurity", "Settings", "Metadata", "ClusterControl", "Transport", "ObjectStorage",
            "Telemetry", "KafkaClient", "NodeRuntime", "ControllerNode", "Shard", "KafkaFrontEnd", "Erasing", "Linking",
            "Restoring", "AdminFrontEnd", "BrokerPorts", "Kerberos", "SchemaRegistry", "Tiering",
        ]),

    tests("Replication", ["Primitives", "Replication"]),
    tests("Groups", ["Primitives", "Groups"], exclude: ["Scenarios", "Vectors"]),
    tests("ShareGroups", ["Primitives", "ShareGroups"], exclude: ["Scenarios"]),
    tests("Transactions", ["Primitives", "Transactions"]),
    tests(
        "HTTPFrontEnd",
        [
            "Primitives", "RecordBatch", "KafkaProtocol", "WireProtocol", "Settings", "HTTPEvents", "Transport",
            "Shard", "Text", "HTTPFrontEnd",
        ]),
    tests(
        "Erasing",
        [
            "Primitives", "WireProtocol", "AdminProtocol", "ClusterSecurity", "Metadata", "ClusterControl",
            "ObjectStorage", "BrokerPorts", "Erasing", "FakePorts",
        ]),
    tests(
        "Linking",
        [
            "Primitives", "RecordBatch", "WireProtocol", "AdminProtocol", "ClusterSecurity", "Settings", "Metadata",
            "ClusterControl", "Groups", "ShareGroups", "SchemaRegistry", "RegistryClient", "KafkaClient", "BrokerPorts",
            "Linking", "FakePorts",
        ]),
    tests(
        "Restoring",
        [
            "Primitives", "Text", "RecordBatch", "WireProtocol", "AdminProtocol", "StorageEngine", "Tiering",
            "ClusterSecurity", "Settings", "Metadata", "ClusterControl", "ShareGroups", "ObjectStorage", "BrokerPorts",
            "Erasing", "Restoring", "FakePorts",
        ]),
    tests(
        "BrokerNode",
        [
            "Primitives", "RecordBatch", "KafkaProtocol", "KafkaAdminProtocol", "WireProtocol", "AdminProtocol",
            "StorageEngine", "ClusterSecurity", "Settings", "Metadata", "ClusterControl", "SchemaRegistry", "Transport",
            "ObjectStorage", "Telemetry", "Text", "AdminClient", "NodeRuntime", "AdminPort", "ControllerNode", "Shard",
            "KafkaFrontEnd", "AdminFrontEnd", "BrokerNode", "Simulation", "TestNode",
        ]),
]

let registry: [Target] = [
    module("SchemaCodecs", .on, ["Primitives", "Text", "Cryptography"]),
    module("SchemaRegistry", .off, ["Primitives", "Text", "PersistentCollections", "SchemaCodecs"]),
    module("SchemaValidation", .on, ["Primitives", "Text", "SchemaRegistry"]),
    module("RecordPrivacy", .unchecked, ["Primitives", "Text", "RecordBatch", "SchemaRegistry"]),
    module("ShapeInference", .on, ["Primitives", "Text"]),
    module("RecordText", .on, ["Primitives", "Text", "RecordBatch", "SchemaRegistry"]),
    module("HTTPEvents", .on, ["Primitives", "Text", "RecordBatch", "SchemaRegistry"]),
    module(
        "RegistryServer", .off,
        [
            "Primitives", "Text", "WireProtocol", "AdminProtocol", "ClusterSecurity", "SchemaRegistry", "Transport",
            "HTTPRouting", "AdminClient", "MyelinClient", "TopicLog",
        ]),

    tests("SchemaRegistry", ["Primitives", "Text", "SchemaRegistry", "SchemaValidation"], exclude: ["Vectors"]),
    tests("ShapeInference", ["Primitives", "Text", "SchemaRegistry", "ShapeInference"]),
    tests("HTTPEvents", ["Primitives", "Text", "RecordBatch", "SchemaRegistry", "HTTPEvents"]),
    tests("RecordPrivacy", ["Primitives", "Text", "RecordBatch", "SchemaRegistry", "RecordPrivacy"]),
]

let governance: [Target] = [
    module("Governance", .on, ["Primitives"]),
    module(
        "Tenancy", .off,
        ["Primitives", "Text", "Cryptography", "ClusterSecurity", "Governance", "Settings", "OrderedCollections"]),
    module("Metering", .on, ["Primitives", "Governance", "DequeModule"]),
    module("Usage", .off, ["Primitives", "Text", "Metering", "OrderedCollections"]),
    module("Ledger", .off, ["Primitives", "Text", "Tenancy", "Metering", "Usage", "OrderedCollections"]),
    module("DataContracts", .off, ["Primitives", "Text", "Cryptography", "Settings", "Tenancy", "SchemaRegistry"]),

    tests("Governance", ["Primitives", "Governance"]),
    tests("Tenancy", ["Primitives", "ClusterSecurity", "Settings", "Tenancy", "TestRows", "OrderedCollections"]),
    tests("Metering", ["Primitives", "Metering"]),
    tests("Usage", ["Primitives", "Metering", "Usage"]),
    tests("Ledger", ["Primitives", "Governance", "Tenancy", "Metering", "Usage", "Ledger", "OrderedCollections"]),
    tests("DataContracts", ["Primitives", "Text", "Settings", "Tenancy", "SchemaRegistry", "DataContracts"]),
]

let lake: [Target] = [
    module("Iceberg", .off, ["Primitives", "Text"]),
    module(
        "LakeRows", .unchecked,
        ["Primitives", "Text", "RecordBatch", "SchemaRegistry", "RecordPrivacy", "ShapeInference", "Iceberg"]),
    cModule("CSandbox", links: []),
    module("ResultRows", .unchecked, ["Primitives", "Text"]),
    module("DuckDBProcess", .off, ["CSandbox", "Primitives", "Text", "Iceberg", "ResultRows"]),
    module(
        "Derivation", .on,
        [
            "Primitives", "Text", "RecordBatch", "SchemaRegistry", "MaskedReading", "Iceberg", "LakeRows",
            "DuckDBProcess", "RecordPrivacy", "MyelinClient", "GRDBSQLite",
        ]),
    module(
        "FlinkSQL", .off,
        ["Text", "SchemaRegistry", "Tenancy", "DataContracts", "Iceberg", "LakeRows", "DuckDBProcess"]),
    module("LakeFiles", .off, ["Primitives", "Text", "Transport", "HTTPCalls", "ObjectStorage", "Iceberg"]),
    module(
        "DerivedProtection", .off,
        [
            "Primitives", "Text", "RecordBatch", "AdminProtocol", "Settings", "SchemaRegistry", "RecordPrivacy",
            "Tenancy", "MaskedReading", "Iceberg", "LakeRows", "DuckDBProcess",
        ]),
    module(
        "LakeTail", .off,
        [
            "Primitives", "Text", "RecordBatch", "WireProtocol", "AdminProtocol", "Settings", "SchemaRegistry",
            "RecordPrivacy", "Tenancy", "MyelinClient", "MaskedReading", "Iceberg", "LakeRows", "DuckDBProcess",
            "DerivedProtection",
        ]),
    module(
        "LakeWorker", .off,
        [
            "DerivedProtection", "Primitives", "RecordBatch", "WireProtocol", "AdminProtocol", "Tenancy", "Settings",
            "ServiceSettings", "SchemaRegistry", "Transport", "HTTPCalls", "ObjectStorage", "Telemetry", "NodeRuntime",
            "AdminClient", "MyelinClient", "MaskedReading", "Iceberg", "LakeRows", "DuckDBProcess", "LakeFiles",
            "RowStore", "OrderedCollections", "Text", "RecordPrivacy", "Tiering", "KafkaProtocol", "KafkaRouting",
            "Derivation", "LakeTail",
        ]),

    tests("Iceberg", ["Primitives", "Text", "Iceberg"]),
    tests(
        "LakeFiles",
        ["Primitives", "Text", "Transport", "HTTPRouting", "HTTPCalls", "ObjectStorage", "Iceberg", "LakeFiles"]),
    tests("LakeRows", ["Primitives", "Text", "RecordBatch", "SchemaRegistry", "RecordPrivacy", "Iceberg", "LakeRows"]),
    tests(
        "Derivation",
        [
            "Primitives", "Text", "RecordBatch", "SchemaRegistry", "MaskedReading", "Iceberg", "DuckDBProcess",
            "LakeRows", "Derivation", "TestDuckDB",
        ]),
    tests(
        "DerivedProtection",
        [
            "Primitives", "Text", "RecordBatch", "Settings", "SchemaRegistry", "RecordPrivacy", "Tenancy", "Iceberg",
            "DerivedProtection",
        ]),
    tests("DuckDBProcess", ["Primitives", "Text", "Iceberg", "ResultRows", "DuckDBProcess", "TestDuckDB"]),
    tests(
        "LakeTail",
        [
            "Primitives", "Text", "RecordBatch", "WireProtocol", "AdminProtocol", "SchemaRegistry", "Tenancy",
            "MyelinClient", "MaskedReading", "Iceberg", "DuckDBProcess", "LakeTail", "TestDuckDB",
        ]),
    tests(
        "LakeWorker",
        [
            "Primitives", "Text", "WireProtocol", "AdminProtocol", "Tenancy", "SchemaRegistry", "MyelinClient",
            "Settings", "Iceberg", "LakeRows", "LakeWorker", "RecordBatch", "LakeTail",
        ]),
]

let portal: [Target] = [
    cModule("CMarkdown", links: ["cmark-gfm", "cmark-gfm-extensions"]),
    cModule("CPatterns", links: []),
    module("Markdown", .on, ["CMarkdown"]),
    module("GraphLayout", .on, []),
    module("RecordFrames", .on, ["Primitives", "RecordBatch"]),
    module(
        "RecordSearch", .on,
        ["Primitives", "Text", "RecordBatch", "SchemaRegistry", "RecordPrivacy", "ResultRows", "RecordFrames"]),
    module("RecordUploads", .on, ["Primitives", "RecordBatch", "MyelinClient", "RecordFrames"]),
    module(
        "UsageStore", .off,
        [
            "Primitives", "Text", "Cryptography", "RecordBatch", "AdminProtocol", "Metering", "Usage", "AdminClient",
            "Transport", "MyelinClient", "TopicLog", "RowStore", "GRDB",
        ]),
    module(
        "PortalAPI", .off,
        [
            "Primitives", "Text", "ClusterSecurity", "AdminProtocol", "Tenancy", "Metering", "Usage", "Ledger",
            "SchemaRegistry", "WireProtocol",
        ]),
    module(
        "PortalService", .off,
        [
            "DerivedProtection", "CPatterns", "Primitives", "Text", "Cryptography", "RecordBatch", "WireProtocol",
            "AdminProtocol", "ClusterSecurity", "Governance", "Tenancy", "Metering", "Usage", "Ledger", "Settings",
            "ServiceSettings", "SchemaRegistry", "SchemaValidation", "DataContracts", "RecordSearch", "TextFiles",
            "Transport", "HTTPCalls", "TokenCheck", "RecordPrivacy", "ObjectStorage", "DuckDBProcess", "Iceberg",
            "LakeFiles", "Telemetry", "AdminClient", "MyelinClient", "MaskedReading", "RegistryClient", "RowStore",
            "UsageStore", "PortalAPI", "LakeRows", "Derivation", "ShapeInference", "Logging", "OrderedCollections",
            "Yams", "LakeTail", "ResultRows", "FlinkSQL", "RecordFrames", "RecordUploads",
        ]),
    module(
        "PortalWeb", .off,
        [
            "Primitives", "Text", "Cryptography", "WireProtocol", "Tenancy", "Metering", "Usage", "Ledger",
            "SchemaRegistry", "DataContracts", "TextFiles", "Transport", "HTTPRouting", "Markdown", "Telemetry",
            "MyelinClient", "RecordSearch", "ClusterSecurity", "RowStore", "UsageStore", "PortalAPI", "PortalService",
            "GraphLayout", "DequeModule", "HTTPTypes", "Hummingbird", "Logging", "Mustache", "NIOCore",
            "OrderedCollections", "RecordFrames",
        ],
        embed: [
            "Pages/Assets", "Pages/Templates", "Subjects/Accounts/Templates",
            "Subjects/Applications/Snippets", "Subjects/Applications/Templates",
            "Subjects/Cluster/Templates",
            "Subjects/Completeness/Templates", "Subjects/Contracts/Templates", "Subjects/Erasure/Templates",
            "Subjects/Home/Templates",
            "Subjects/Lineage/Templates", "Subjects/Notices/Templates",
            "Subjects/Patterns/Templates", "Subjects/Platform/Templates", "Subjects/Products/Templates",
            "Subjects/Records/Templates", "Subjects/Requests/Templates",
            "Subjects/SQL/Templates", "Subjects/Search/Templates",
            "Subjects/Schemas/Templates", "Subjects/Tenants/Templates", "Subjects/Topics/Templates", "Views/Templates",
        ]),
    module(
        "Portal", .off,
        [
            "Primitives", "Tenancy", "Settings", "ServiceSettings", "Transport", "HTTPRouting", "HTTPCalls", "RowStore",
            "PortalService", "PortalWeb", "ConnectPortal", "CommunityPortal", "ObjectStorage", "Telemetry",
            "NodeRuntime", "Logging", "ReviewsPortal", "SSOPortal", "DirectoryPortal", "EncryptionPortal",
            "PostgresPortal", "SubscriptionsPortal", "AlertsPortal",
        ]),

    tests("Markdown", ["Markdown"]),
    tests("GraphLayout", ["Primitives", "GraphLayout"]),
    tests(
        "RecordSearch",
        ["Primitives", "Text", "RecordBatch", "SchemaRegistry", "RecordPrivacy", "ResultRows", "RecordSearch"]),
    tests(
        "Portal",
        [
            "Primitives", "Text", "Cryptography", "WireProtocol", "AdminProtocol", "Tenancy", "Usage", "Ledger",
            "SchemaRegistry", "Transport", "HTTPRouting", "AdminClient", "MyelinClient", "RowStore", "PortalAPI",
            "RecordSearch", "PortalService", "PortalWeb", "Portal", "ConnectModel", "ConnectPortal", "TestNode",
            "ClusterSecurity", "ReviewsModel", "ReviewsPortal", "TokenCheck", "PostgresPortal", "TestServer",
            "Logging", "ObjectStorage", "Settings", "DuckDBProcess", "TestDuckDB", "ResultRows", "ServiceSettings",
            "SubscriptionsPortal",
        ],
        exclude: ["Snapshots"]),
    tests("UsageStore", ["Primitives", "Metering", "Usage", "UsageStore", "GRDB"]),
]

let connect: [Target] = [
    module("ConnectModel", .off, ["PortalAPI", "Primitives", "Settings", "Tenancy", "Text"]),
    module(
        "ConnectPortal", .off,
        [
            "AdminClient", "AdminProtocol", "ConnectModel", "HTTPCalls", "MyelinClient", "OrderedCollections",
            "PortalAPI", "PortalService", "PortalWeb", "Primitives", "RegistryClient", "RowStore", "SchemaRegistry",
            "ServiceSettings", "Settings", "Tenancy", "Text", "Transport", "WireProtocol",
        ]),
    module(
        "ConnectCommands", .off,
        [
            "ArgumentParser", "Certificates", "ClusterSecurity", "CommandLineTool", "ConnectModel", "HTTPCalls",
            "PortalAPI", "Primitives", "Settings", "Tenancy", "Text", "Transport",
        ]),

    tests(
        "ConnectModel", ["ClusterSecurity", "ConnectModel", "OrderedCollections", "Primitives", "Tenancy", "TestRows"]),
]

let subscriptions: [Target] = [
    module("SubscriptionsModel", .off, ["PortalAPI", "Primitives", "Tenancy", "Text"]),
    module(
        "SubscriptionsPortal", .off,
        [
            "AdminClient", "AdminProtocol", "HTTPCalls", "MaskedReading", "MyelinClient", "PortalAPI", "PortalService",
            "PortalWeb", "Primitives", "RecordBatch", "RecordText", "RegistryClient", "RowStore", "SchemaRegistry",
            "Settings", "SubscriptionsModel", "Tenancy", "Text", "Transport", "WireProtocol",
        ]),
    module(
        "SubscriptionsCommands", .off,
        ["ArgumentParser", "CommandLineTool", "PortalAPI", "SubscriptionsModel", "Tenancy", "Text"]),

    tests("SubscriptionsModel", ["Primitives", "SubscriptionsModel", "Tenancy", "TestRows"]),
]

let alerts: [Target] = [
    module("AlertsModel", .off, ["PortalAPI", "Primitives", "Tenancy", "Text"]),
    module(
        "AlertsPortal", .off,
        ["AlertsModel", "PortalAPI", "PortalService", "PortalWeb", "Primitives", "Tenancy", "Text"]),
    module(
        "AlertsCommands", .off, ["AlertsModel", "ArgumentParser", "CommandLineTool", "PortalAPI", "Tenancy", "Text"]),

    tests("AlertsModel", ["AlertsModel", "Primitives", "Tenancy", "TestRows"]),
]

let community: [Target] = [
    module("CommunityModel", .off, ["Primitives", "Text", "Metering", "Tenancy", "Usage", "Ledger", "PortalAPI"]),
    module(
        "CommunityPortal", .off,
        [
            "Primitives", "Text", "WireProtocol", "AdminProtocol", "Metering", "SchemaRegistry", "AdminClient",
            "Tenancy",
            "Usage", "Ledger", "RowStore", "Markdown", "UsageStore", "PortalAPI", "PortalService", "PortalWeb",
            "CommunityModel",
        ], embed: ["Templates"]),
    module(
        "CommunityCommands", .off,
        [
            "ArgumentParser", "Primitives", "Text", "Tenancy", "Usage", "Ledger", "PortalAPI", "CommandLineTool",
            "CommunityModel",
        ]),

    tests(
        "CommunityModel",
        ["OrderedCollections", "Primitives", "Metering", "Tenancy", "Usage", "Ledger", "TestRows", "CommunityModel"]),
]

let directory: [Target] = [
    module("DirectoryModel", .off, ["OrderedCollections", "Primitives", "Text", "Tenancy"]),
    module(
        "DirectoryPortal", .off,
        [
            "Primitives", "Text", "Cryptography", "Settings", "ServiceSettings", "Transport", "Tenancy", "RowStore",
            "PortalService", "PortalWeb", "DirectoryModel", "Logging",
        ]),

    tests("DirectoryModel", ["Primitives", "Text", "Tenancy", "TestRows", "DirectoryModel"]),
]

let sso: [Target] = [
    module(
        "SSOPortal", .off,
        [
            "Primitives", "Text", "Cryptography", "ClusterSecurity", "Settings", "ServiceSettings", "Transport",
            "HTTPCalls", "TokenCheck", "Tenancy", "PortalAPI", "PortalService", "PortalWeb", "RowStore", "Logging",
            "Telemetry",
        ])
]

let reviews: [Target] = [
    module("ReviewsModel", .off, ["Primitives", "Text", "ClusterSecurity", "Tenancy", "Usage", "PortalAPI"]),
    module(
        "ReviewsPortal", .off,
        [
            "Primitives", "Text", "ClusterSecurity", "WireProtocol", "AdminProtocol", "Settings", "ServiceSettings",
            "Tenancy",
            "Usage", "AdminClient", "RowStore", "RecordSearch", "UsageStore", "PortalAPI", "PortalService", "PortalWeb",
            "ReviewsModel",
        ], embed: ["Templates"]),
    module(
        "ReviewsCommands", .off,
        ["ArgumentParser", "Text", "Transport", "PortalAPI", "CommandLineTool", "ReviewsModel"]),

    tests(
        "ReviewsModel", ["Primitives", "ClusterSecurity", "Tenancy", "Usage", "TestRows", "ReviewsModel"]),
]

let encryption: [Target] = [
    module("EncryptionModel", .off, ["Primitives", "Text", "SchemaRegistry", "Tenancy", "DataContracts", "PortalAPI"]),
    module(
        "EncryptionPortal", .off,
        [
            "Primitives", "Text", "AdminProtocol", "Settings", "SchemaRegistry", "Tenancy", "AdminClient",
            "RegistryClient", "PortalAPI", "PortalService", "PortalWeb", "EncryptionModel",
        ]),
    module(
        "EncryptionCommands", .off,
        ["ArgumentParser", "Text", "SchemaRegistry", "PortalAPI", "CommandLineTool", "EncryptionModel"]),

    tests(
        "EncryptionModel",
        [
            "Primitives", "Text", "Settings", "SchemaRegistry", "Tenancy", "DataContracts", "PortalAPI",
            "EncryptionModel",
        ]),
]

let postgres: [Target] = [
    module("PostgresProtocol", .on, ["Primitives", "Text", "ResultRows"]),
    module(
        "PostgresPortal", .off,
        [
            "Text", "Tenancy", "PortalService", "PortalWeb", "HTTPCalls", "PostgresProtocol",
            "Primitives", "Settings", "ServiceSettings", "Transport", "ResultRows", "PortalAPI", "Logging", "NIOCore",
        ], embed: ["Catalog/catalog.sql"]),

    tests("PostgresProtocol", ["Primitives", "Text", "ResultRows", "PostgresProtocol"]),
]

/// The portal's features. Each has a folder with its modules, as in `Modules/Portal/Features/Connect`.
let features: KeyValuePairs<String, [Target]> = [
    "Connect": connect, "Community": community, "Reviews": reviews, "SSO": sso, "Directory": directory,
    "Encryption": encryption, "Postgres": postgres, "Subscriptions": subscriptions, "Alerts": alerts,
]

let clients: [Target] = [
    module(
        "AdminClient", .off,
        ["Primitives", "Text", "WireProtocol", "AdminProtocol", "ClusterSecurity", "Settings", "Transport"]),
    module("KafkaRouting", .on, ["Primitives", "RecordBatch", "KafkaProtocol", "Transport"]),
    module(
        "MyelinClient", .on,
        [
            "Primitives", "RecordBatch", "KafkaProtocol", "KafkaRouting", "WireProtocol", "ClusterSecurity",
            "Transport", "DequeModule",
        ],
        exclude: ["MyelinClient.docc"]),
    module(
        "RegistryClient", .off,
        [
            "Primitives", "Text", "WireProtocol", "AdminProtocol", "SchemaRegistry", "Transport", "HTTPCalls",
            "AdminClient",
        ]),
    module(
        "MaskedReading", .off,
        [
            "Primitives", "RecordBatch", "WireProtocol", "AdminProtocol", "SchemaRegistry", "RecordPrivacy",
            "AdminClient", "MyelinClient", "RegistryClient",
        ]),
    module(
        "KafkaClient", .off,
        [
            "Primitives", "Text", "KafkaProtocol", "KafkaRouting", "WireProtocol", "ClusterSecurity", "Settings",
            "Transport",
            "HTTPCalls", "DequeModule", "Kerberos",
        ]),
    module("TopicLog", .off, ["Primitives", "MyelinClient"]),
    module(
        "RowStore", .on,
        [
            "Primitives", "Text", "Cryptography", "RecordBatch", "Transport", "AdminClient", "MyelinClient", "TopicLog",
            "GRDB",
        ]),

    tests("AdminClient", ["Primitives", "WireProtocol", "AdminProtocol", "Transport", "AdminClient", "TestNode"]),
    tests(
        "MyelinClient",
        [
            "Primitives", "RecordBatch", "KafkaProtocol", "WireProtocol", "AdminProtocol", "Transport", "AdminClient",
            "MyelinClient", "TestNode",
        ]),
    tests(
        "KafkaClient",
        [
            "Primitives", "Text", "ClusterSecurity", "WireProtocol", "AdminProtocol", "Transport", "HTTPCalls",
            "Kerberos",
            "AdminClient", "KafkaClient", "TestNode", "TestServer",
        ]),
    tests("KafkaRouting", ["Primitives", "KafkaProtocol", "Transport", "KafkaRouting", "MyelinClient"]),
    tests("TopicLog", ["Primitives", "AdminClient", "MyelinClient", "TopicLog", "TestNode"]),
    tests("RowStore", ["Primitives", "AdminClient", "MyelinClient", "RowStore", "TestNode"]),
]

let tool: [Target] = [
    cModule("CLateLibraries", links: []),
    library(
        "ToolRecords", .on,
        [
            "Primitives", "Text", "RecordBatch", "SchemaRegistry", "RecordText", "TextFiles", "MyelinClient",
            "RecordFrames", "RecordUploads",
        ]),
    library(
        "CommandLineTool", .off,
        [
            "Primitives", "Text", "Certificates", "RecordBatch", "WireProtocol", "AdminProtocol", "StorageEngine",
            "ClusterSecurity", "Tenancy", "Usage", "Ledger", "Settings", "ServiceSettings", "SchemaRegistry",
            "TextFiles", "Transport", "HTTPCalls", "AdminClient", "MyelinClient", "RegistryClient", "PortalAPI",
            "ToolRecords", "RecordText", "DataContracts", "BuildStamp", "ArgumentParser", "Yams", "RecordFrames",
            "RecordUploads",
        ]),
    library(
        "ToolRoot", .off,
        [
            "Primitives", "KafkaProtocol", "KafkaAdminProtocol", "WireProtocol", "Transport", "KafkaClient",
            "PortalAPI", "BuildStamp", "CommandLineTool", "ConnectCommands",
            "CommunityCommands", "ReviewsCommands", "EncryptionCommands", "SubscriptionsCommands",
            "AlertsCommands", "ArgumentParser",
        ]),

    tests(
        "CLI",
        [
            "Primitives", "Text", "RecordBatch", "WireProtocol", "AdminProtocol", "Tenancy", "Usage", "SchemaRegistry",
            "TextFiles", "Transport", "HTTPRouting", "AdminClient", "MyelinClient", "RegistryClient", "PortalAPI",
            "CommandLineTool", "TestNode", "ToolRecords", "RecordText", "ToolRoot", "Settings", "Composition", "myelin",
            "ArgumentParser", "Yams", "RecordFrames", "RecordUploads",
        ]),
]

let process: [Target] = [
    library("BuildStamp", .off, ["Primitives"]),
    library(
        "Composition", .off,
        [
            "CShims", "Primitives", "ClusterSecurity", "Settings", "ServiceSettings", "TextFiles", "Transport",
            "Telemetry", "NodeRuntime", "BuildStamp", "CDispatchGuard", "ArgumentParser", "Logging", "Yams",
        ]),
    library(
        "PortalRole", .off,
        [
            "Primitives", "WireProtocol", "AdminProtocol", "ClusterSecurity", "Settings", "ServiceSettings",
            "Transport", "AdminClient", "NodeRuntime", "Composition",
        ]),
    library(
        "BrokerProcess", .off,
        [
            "WireProtocol", "ClusterSecurity", "Settings", "Transport", "Telemetry", "NodeRuntime", "AdminPort",
            "ObjectStorage", "Shard", "AdminFrontEnd", "HTTPFrontEnd", "BrokerNode", "RegistryServer", "Composition",
            "Logging", "KafkaFrontEnd", "Kerberos",
        ]),
    library(
        "PortalProcess", .off,
        [
            "ClusterSecurity", "Settings", "ServiceSettings", "Transport", "Telemetry", "NodeRuntime", "AdminPort",
            "Portal", "DuckDBProcess", "Composition", "PortalRole", "Logging",
        ]),

    tests(
        "Metrics",
        ["Telemetry", "NodeRuntime", "ControllerNode", "AdminFrontEnd", "LakeWorker", "PortalService", "Portal"]),
    tests(
        "RemoteCalls",
        [
            "Primitives", "Tenancy", "SchemaRegistry", "Transport", "HTTPCalls", "ObjectStorage", "RegistryClient",
            "KafkaClient", "TokenCheck", "PortalAPI", "PortalService", "CommandLineTool", "TestServer", "Logging",
        ]),
]

let parts: KeyValuePairs = [
    "Base": base, "Storage": storage, "Protocol": protocols, "Node": node, "Coordinator": coordinator, "Broker": broker,
    "Registry": registry, "Governance": governance, "Lake": lake, "Portal": portal, "Clients": clients, "Tool": tool,
    "Process": process,
]
for (part, targets) in parts {
    for target in targets { target.path = "\(target.isTest ? "Tests/Unit" : "Modules")/\(part)/\(target.name)" }
}
for (feature, targets) in features {
    for target in targets {
        target.path = "\(target.isTest ? "Tests/Unit/Portal" : "Modules/Portal/Features/\(feature)")/\(target.name)"
    }
}

let apps: [Target] = [
    program("myelin-broker", at: "Apps/broker", .off, ["Settings", "BrokerProcess", "Composition", "ArgumentParser"]),
    program(
        "myelin-controller", at: "Apps/controller", .off,
        [
            "Primitives", "AdminProtocol", "ClusterSecurity", "Settings", "Metadata", "Transport", "Telemetry",
            "NodeRuntime", "AdminPort", "ControllerNode", "Losses", "Composition", "ArgumentParser", "Logging",
        ]),
    program(
        "myelin-lake", at: "Apps/lake", .off,
        [
            "ClusterSecurity", "Settings", "ServiceSettings", "Transport", "Telemetry", "AdminClient", "MyelinClient",
            "NodeRuntime", "DuckDBProcess", "AdminPort", "RowStore", "LakeWorker", "Composition", "PortalRole",
            "ArgumentParser", "Logging",
        ]),
    program("myelin-portal", at: "Apps/portal", .off, ["Composition", "PortalProcess", "ArgumentParser"]),
    program(
        "myelin-standalone", at: "Apps/standalone", .off,
        [
            "WireProtocol", "AdminProtocol", "Metadata", "AdminClient", "Settings", "ServiceSettings", "Transport",
            "Telemetry", "NodeRuntime", "LakeWorker", "Portal", "BrokerProcess", "Composition", "DuckDBProcess",
            "PortalProcess", "ClusterSecurity", "CommandLineTool", "ToolRoot", "ArgumentParser", "Logging",
            "Primitives",
        ]),
    program(
        "myelin", at: "Apps/myelin", .off,
        ["KafkaProtocol", "KafkaAdminProtocol", "Transport", "KafkaClient", "ToolRoot", "CLateLibraries"]),

    // Examples that run.
    program("orders-example", at: "docs/examples/orders", .off, ["MyelinClient", "ArgumentParser"]),
    program("invoices-example", at: "docs/examples/invoices", .off, ["MyelinClient", "ArgumentParser"]),

    // Tools.
    program("protocol-generator", at: "infra/tools/ProtocolGenerator", .off, []),
    program(
        "usage-history", at: "infra/tools/UsageHistory", .off,
        ["Primitives", "RecordBatch", "StorageEngine", "Metering", "ArgumentParser"]),
]

let testSupport: [Target] = [
    // Linked into the executable of all unit tests.
    .target(name: "CTestProcess", path: "Tests/Support/CTestProcess", publicHeadersPath: "."),
    library(
        "SimulatedCluster", in: "Tests/Support", .unchecked,
        [
            "Primitives", "RecordBatch", "KafkaProtocol", "KafkaAdminProtocol", "WireProtocol", "StorageEngine",
            "Consensus", "Settings", "Metadata", "ClusterControl", "Replication", "Groups", "ShareGroups", "Tiering",
            "Transactions", "Transport", "ObjectStorage", "NodeRuntime", "ControllerNode", "Shard", "KafkaFrontEnd",
            "ClusterSecurity", "Erasing", "Linking", "Restoring", "AdminFrontEnd", "BrokerNode",
            "Simulation",
        ]),
    library(
        "SimulatedRecovery", in: "Tests/Support", .off,
        [
            "Primitives", "RecordBatch", "KafkaProtocol", "WireProtocol", "AdminProtocol", "Metadata", "Groups",
            "ShareGroups",
            "Transactions", "StorageEngine", "Simulation", "SimulatedCluster",
        ]),
    library(
        "SimulatedLake", in: "Tests/Support", .off,
        [
            "Primitives", "Text", "RecordBatch", "WireProtocol", "AdminProtocol", "Settings", "ServiceSettings",
            "SchemaRegistry", "ObjectStorage", "NodeRuntime", "Shard", "MyelinClient", "MaskedReading", "Tenancy",
            "Iceberg", "DuckDBProcess", "LakeWorker", "OrderedCollections", "SimulatedCluster", "KafkaProtocol",
            "KafkaRouting", "Metadata", "Groups", "Transactions", "Derivation",
        ]),
    library(
        "FakePorts", in: "Tests/Support", .off,
        ["Primitives", "WireProtocol", "ClusterSecurity", "Settings", "Metadata", "ClusterControl", "BrokerPorts"]),
    library("Simulation", in: "Tests/Support", .on, ["Primitives", "StorageEngine"]),
    library(
        "TestNode", in: "Tests/Support", .off,
        [
            "Primitives", "WireProtocol", "AdminProtocol", "Settings", "ServiceSettings", "Transport", "AdminClient",
            "NodeRuntime", "ControllerNode", "AdminFrontEnd", "BrokerNode",
        ]),
    library("TestDuckDB", in: "Tests/Support", .off, []),
    library("TestRows", in: "Tests/Support", .off, ["Primitives", "ClusterSecurity", "Tenancy", "OrderedCollections"]),
    library("TestServer", in: "Tests/Support", .off, ["COpenSSL", "Primitives", "Transport", "HTTPCalls"]),
    program(
        "simulator", at: "Tests/Simulator", .off,
        ["SimulatedCluster", "SimulatedRecovery", "SimulatedLake", "ArgumentParser"],
        exclude: ["Mutants", "Seeds", "run-mutants"]),
    tests("Simulation", in: "Simulator", ["Primitives", "SimulatedCluster"]),
]

let fuzzers: [Target] = [
    .target(name: "CAllocationCount", path: "Tests/Fuzz/CAllocationCount"),
    library("Harness", in: "Tests/Fuzz", .off, ["CAllocationCount", "Primitives"]),
    fuzzer("ClientMetricsFuzz", ["Primitives", "Settings", "Telemetry", "Harness"]),
    fuzzer("LogFuzz", ["Primitives", "RecordBatch", "StorageEngine", "Harness", "Simulation"]),
    fuzzer(
        "ParserFuzz",
        [
            "Primitives", "Text", "Cryptography", "Certificates", "RecordBatch", "ClusterSecurity", "Governance",
            "Tenancy", "Metering", "Usage", "Ledger", "Consensus", "Settings", "ServiceSettings", "Metadata", "Groups",
            "ShareGroups", "Tiering", "Transactions", "DataContracts", "RecordSearch", "HTTPCalls", "Markdown",
            "TextFiles", "SchemaRegistry", "SchemaValidation", "HTTPEvents", "RegistryClient", "Harness", "Yams",
            "CExpat", "PostgresProtocol",
        ]),
    fuzzer("RPCFuzz", ["Primitives", "WireProtocol", "AdminProtocol", "Harness"]),
    fuzzer("RecordBatchFuzz", ["Primitives", "RecordBatch", "Harness"]),
    fuzzer("RequestFuzz", ["Primitives", "KafkaProtocol", "KafkaAdminProtocol", "Harness"]),
    fuzzer(
        "SchemaFuzz", ["Primitives", "Text", "RecordBatch", "SchemaRegistry", "RecordPrivacy", "LakeRows", "Harness"]),
]

// The fuzzers need lld, so only `make test` and `Tests/Fuzz/run` ask for them.
let buildsFuzzers = Context.environment["BUILD_FUZZERS"] != nil
// SwiftPM links all tests into one program. `make unit` sets this variable, so that it builds only the tests it runs.
let chosenTests = Context.environment["UNIT_TESTS"]?.split(separator: " ").map { "\($0)Tests" }
let targets: [Target] =
    parts.flatMap(\.value) + features.flatMap(\.value) + apps + testSupport + (buildsFuzzers ? fuzzers : [])

let package = Package(
    name: "myelin",
    // What other packages may depend on. Executables are products without being named.
    products: [.library(name: "MyelinClient", targets: ["MyelinClient"])],
    dependencies: [
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
        .package(url: "https://github.com/apple/swift-http-types", from: "1.8.0"),
        .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
        .package(url: "https://github.com/hummingbird-project/swift-mustache", from: "2.1.1"),
        .package(url: "https://github.com/groue/GRDB.swift", from: "7.10.0"),
    ],
    targets: targets.filter { !$0.isTest || chosenTests?.contains($0.name) ?? true }
)
