// swift-tools-version: 6.2
import PackageDescription

// Everywhere: Swift 6, imports are private unless they say otherwise, warnings are errors.
let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .treatAllWarnings(as: .error),
]
// In modules also: every unsafe expression says so.
let safe: [SwiftSetting] = strict + [.strictMemorySafety()]
// On the data path of a release: no run-time checks of exclusive access, which take 8 % of a small request's time.
// Debug builds and `make sanitizers` keep them.
let hot: [SwiftSetting] = safe + [.unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release))]
// Tests run against the optimized modules. Optimizing their own code would take longer than it saves.
let testing: [SwiftSetting] = strict + [.unsafeFlags(["-Onone"])]

func module(
    _ name: String, _ dependencies: [Target.Dependency], exclude: [String] = [], resources: [Resource] = [],
    settings: [SwiftSetting] = safe
) -> Target {
    .target(
        name: name, dependencies: dependencies, path: "Modules/\(name)", exclude: exclude, resources: resources,
        swiftSettings: settings)
}

func tests(_ module: String, _ dependencies: [Target.Dependency] = [], exclude: [String] = []) -> Target {
    .testTarget(
        name: "\(module)Tests", dependencies: [.init(stringLiteral: module)] + dependencies,
        path: "Tests/\(module)Tests", exclude: exclude, swiftSettings: testing)
}

let nio: [Target.Dependency] = [
    .product(name: "NIOCore", package: "swift-nio"),
    .product(name: "NIOPosix", package: "swift-nio"),
    .product(name: "NIOHTTP1", package: "swift-nio"),
]
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let http: [Target.Dependency] = [
    .product(name: "Hummingbird", package: "hummingbird"), .product(name: "HTTPTypes", package: "swift-http-types"),
]
let arguments: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let yaml: Target.Dependency = .product(name: "Yams", package: "Yams")
let crypto: [Target.Dependency] = [
    .product(name: "Crypto", package: "swift-crypto"),
    .product(name: "CryptoExtras", package: "swift-crypto"),
]
let hashTrees: Target.Dependency = .product(name: "HashTreeCollections", package: "swift-collections")
let collections: [Target.Dependency] = [
    .product(name: "DequeModule", package: "swift-collections"),
    .product(name: "HeapModule", package: "swift-collections"),
    .product(name: "OrderedCollections", package: "swift-collections"),
]

let package = Package(
    name: "myelin",
    // What other packages may depend on. Executables are products without being named.
    products: [.library(name: "MyelinClient", targets: ["MyelinClient"])],
    dependencies: [
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/apple/swift-crypto", from: "4.5.2"),
        .package(url: "https://github.com/apple/swift-certificates", from: "1.21.1"),
        .package(url: "https://github.com/apple/swift-asn1", from: "1.7.4"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
        .package(url: "https://github.com/vapor/jwt-kit", from: "5.7.1"),
        .package(url: "https://github.com/apple/swift-http-types", from: "1.8.0"),
        .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
        .package(url: "https://github.com/hummingbird-project/swift-mustache", from: "2.1.1"),
        .package(url: "https://github.com/groue/GRDB.swift", from: "7.10.0"),
    ],
    targets: [
        // C, each behind one Swift module.
        .target(
            name: "CShims", path: "Modules/CShims",
            linkerSettings: [.linkedLibrary("isal"), .linkedLibrary("uring")]),
        .target(
            name: "CCompression", path: "Modules/CCompression",
            linkerSettings: [
                .linkedLibrary("z"), .linkedLibrary("zstd"), .linkedLibrary("lz4"), .linkedLibrary("snappy"),
            ]),

        .target(
            name: "COpenSSL", path: "Modules/COpenSSL",
            linkerSettings: [.linkedLibrary("ssl"), .linkedLibrary("crypto")]),

        // Base and formats.
        module("Primitives", ["CShims"]),
        module("RecordBatch", ["Primitives", "CCompression"]),
        module("KafkaProtocol", ["Primitives"], exclude: ["Tables"]),
        module("WireProtocol", ["Primitives"]),

        // Cores.
        module("StorageEngine", ["Primitives", "RecordBatch", "CShims"]),
        module("ClusterSecurity", ["Primitives", hashTrees] + crypto),
        module("Governance", ["Primitives"] + collections),
        module("Metering", ["Primitives"] + collections),
        module("Usage", ["Primitives", "Metering"]),
        module("Ledger", ["Primitives", "Governance", "Metering", "Usage"] + collections),
        module("Consensus", ["Primitives"]),
        module("Settings", ["Primitives", "ClusterSecurity"]),
        module("Metadata", ["Primitives", "ClusterSecurity", "Governance", "Consensus", "Settings", hashTrees]),
        module("Replication", ["Primitives", "RecordBatch"]),
        module("Groups", ["Primitives"]),
        module("Transactions", ["Primitives"]),
        module("SchemaRegistry", ["Primitives", hashTrees] + crypto),

        // Mechanisms.
        module("Transport", ["Primitives", "ClusterSecurity", "WireProtocol", "COpenSSL"] + nio, settings: hot),
        module("TokenCheck", ["Primitives", "ClusterSecurity", .product(name: "JWTKit", package: "jwt-kit")]),
        module("HTTPRouting", ["Transport", logging, .product(name: "NIOCore", package: "swift-nio")] + http),
        module("Telemetry", ["Primitives", logging]),

        // Nodes.
        module(
            "ControllerNode",
            [
                "Primitives", "ClusterSecurity", "Consensus", "Settings", "Metadata", "RecordBatch", "StorageEngine",
                "WireProtocol",
                "Transport",
            ]),
        module(
            "BrokerNode",
            [
                "Primitives", "RecordBatch", "KafkaProtocol", "WireProtocol", "StorageEngine", "Replication",
                "ClusterSecurity", "Settings", "Metadata", "Groups", "Transactions", "Governance", "Transport",
                "TokenCheck",
                "Telemetry", "ControllerNode", "SchemaRegistry", "Metering",
            ] + collections, settings: hot),

        // Clients.
        module("AdminClient", ["Primitives", "ClusterSecurity", "WireProtocol", "Transport"]),
        module(
            "MyelinClient",
            ["Primitives", "ClusterSecurity", "RecordBatch", "KafkaProtocol", "WireProtocol", "Transport"]
                + collections,
            exclude: ["MyelinClient.docc"]),
        module("RegistryClient", ["Primitives", "SchemaRegistry", "WireProtocol", "Transport", "AdminClient"]),

        // The schema registry's REST API.
        module(
            "RegistryServer",
            [
                "Primitives", "RecordBatch", "ClusterSecurity", "SchemaRegistry", "WireProtocol", "Transport",
                "AdminClient", "MyelinClient",
            ]),

        // The portal.
        module(
            "Tables",
            [
                "Primitives", "RecordBatch", "WireProtocol", "AdminClient", "MyelinClient",
                .product(name: "GRDB", package: "GRDB.swift"),
            ]
                + crypto),
        module(
            "UsageStore",
            [
                "Primitives", "Metering", "Usage", "WireProtocol", "AdminClient", "MyelinClient", "Tables",
                .product(name: "GRDB", package: "GRDB.swift"),
            ]),
        module(
            "Portal",
            [
                "Primitives", "Governance", "ClusterSecurity", "Settings", "SchemaRegistry", "TokenCheck",
                "WireProtocol",
                "Transport", "AdminClient", "MyelinClient", "RecordBatch", "RegistryClient", "Tables", "HTTPRouting",
                "Metering", "Usage", "UsageStore", "Ledger", logging,
                .product(name: "NIOCore", package: "swift-nio"), .product(name: "Mustache", package: "swift-mustache"),
            ] + http + crypto,
            resources: ["Assets", "Snippets", "Templates"].map { .embedInCode("Pages/\($0)") }),

        // Apps.
        .target(
            name: "Composition",
            dependencies: [
                "BrokerNode", "CShims", "ControllerNode", "Primitives", "Settings", "ClusterSecurity", "Telemetry",
                "Transport",
                "RegistryServer", "WireProtocol",
                logging,
                arguments, yaml,
            ],
            path: "Apps/Composition", swiftSettings: strict),
        .executableTarget(
            name: "myelin-broker",
            dependencies: ["Composition", "BrokerNode", "Settings", "Transport", logging, arguments],
            path: "Apps/broker", swiftSettings: strict),
        .executableTarget(
            name: "myelin-controller",
            dependencies: [
                "Composition", "ClusterSecurity", "ControllerNode", "Settings", "Metadata", "Primitives", "Transport",
                logging,
                arguments,
            ],
            path: "Apps/controller", swiftSettings: strict),
        .target(
            name: "PortalProcess",
            dependencies: [
                "Composition", "ClusterSecurity", "ControllerNode", "Settings", "Portal", "Transport", logging,
            ],
            path: "Apps/PortalProcess", swiftSettings: strict),
        .executableTarget(
            name: "myelin-portal", dependencies: ["Composition", "PortalProcess", arguments],
            path: "Apps/portal", swiftSettings: strict),
        .executableTarget(
            name: "myelin-standalone",
            dependencies: [
                "Composition", "BrokerNode", "Settings", "Portal", "PortalProcess", "Transport", logging, arguments,
            ],
            path: "Apps/standalone", swiftSettings: strict),

        .target(
            name: "CommandLineTool",
            dependencies: [
                "AdminClient", "MyelinClient", "WireProtocol", "Transport", "Primitives", "ClusterSecurity",
                "RecordBatch", "SchemaRegistry", "RegistryClient",
                "Settings", "StorageEngine", arguments, yaml, .product(name: "X509", package: "swift-certificates"),
                .product(name: "SwiftASN1", package: "swift-asn1"), .product(name: "Crypto", package: "swift-crypto"),
            ], path: "Apps/CommandLineTool", swiftSettings: strict),
        .executableTarget(
            name: "myelin", dependencies: ["CommandLineTool"], path: "Apps/myelin", swiftSettings: strict),

        // Examples that run.
        .executableTarget(
            name: "orders-example", dependencies: ["MyelinClient", arguments],
            path: "docs/examples/orders", swiftSettings: strict),
        .executableTarget(
            name: "invoices-example", dependencies: ["MyelinClient", arguments],
            path: "docs/examples/invoices", swiftSettings: strict),

        // Tools.
        .executableTarget(name: "protocol-generator", path: "Tools/ProtocolGenerator", swiftSettings: strict),
        .executableTarget(
            name: "usage-history", dependencies: ["Primitives", "RecordBatch", "StorageEngine", "Metering", arguments],
            path: "Tools/UsageHistory", swiftSettings: strict),

        // Tests.
        // Linked into the executable of all unit tests; empty without ThreadSanitizer.
        .target(name: "CThreadSanitizer", path: "Tests/CThreadSanitizer", publicHeadersPath: "."),
        .testTarget(name: "ArchitectureTests", path: "Tests/ArchitectureTests", swiftSettings: strict),
        .target(
            name: "Simulation", dependencies: ["Primitives", "StorageEngine"], path: "Tests/Simulation",
            swiftSettings: strict),
        .target(
            name: "SimulatedCluster",
            dependencies: [
                "Primitives", "RecordBatch", "StorageEngine", "Consensus", "Settings", "Metadata", "Replication",
                "Groups", "Transactions",
                "ControllerNode", "BrokerNode", "WireProtocol", "KafkaProtocol", "Transport", "Simulation",
            ],
            path: "Tests/SimulatedCluster", swiftSettings: strict),
        .executableTarget(
            name: "simulator", dependencies: ["SimulatedCluster", arguments], path: "Tests/simulator",
            exclude: ["Mutants", "Seeds", "mutants"], swiftSettings: strict),
        .testTarget(
            name: "SimulationTests", dependencies: ["SimulatedCluster", "Primitives", "StorageEngine", "Simulation"],
            path: "Tests/SimulationTests", swiftSettings: strict),
        tests("Primitives", ["CThreadSanitizer"]),
        tests("RecordBatch", ["Primitives"]),
        tests("KafkaProtocol", ["Primitives"]),
        tests("WireProtocol", ["Primitives"]),
        tests("StorageEngine", ["Primitives", "RecordBatch", "Simulation", "CShims"]),
        tests("ClusterSecurity", ["Primitives"]),
        tests("Consensus", ["Primitives"], exclude: ["Scenarios"]),
        tests("Settings", ["Primitives"]),
        tests("Metadata", ["Primitives", "ClusterSecurity", "Governance", "Consensus", "Settings"]),
        tests("Replication", ["Primitives", "RecordBatch"]),
        tests("Groups", ["Primitives"], exclude: ["Scenarios", "Vectors"]),
        tests("Transactions", ["Primitives"]),
        tests("Governance", ["Primitives"] + collections),
        tests("Metering", ["Primitives"]),
        tests("Usage", ["Primitives", "Metering"]),
        tests("Ledger", ["Primitives", "Governance", "Metering", "Usage"] + collections),
        tests("SchemaRegistry", ["Primitives"], exclude: ["Vectors"]),
        tests("Transport", ["Primitives", "ClusterSecurity", "WireProtocol", "CShims"] + nio),
        tests("TokenCheck", ["Primitives", "ClusterSecurity", .product(name: "JWTKit", package: "jwt-kit")]),
        tests("Telemetry", ["Primitives", logging]),
        tests(
            "ControllerNode",
            [
                "Primitives", "Consensus", "Settings", "Metadata", "StorageEngine", "RecordBatch", "WireProtocol",
                "Transport", "Simulation",
            ]),
        .target(
            name: "TestNode",
            dependencies: ["AdminClient", "BrokerNode", "ControllerNode", "Settings", "Primitives", "Transport"],
            path: "Tests/TestNode", swiftSettings: strict),
        tests(
            "BrokerNode",
            [
                "Primitives", "RecordBatch", "KafkaProtocol", "WireProtocol", "StorageEngine", "Settings", "Metadata",
                "Groups",
                "ClusterSecurity", "Transport", "Telemetry", "ControllerNode", "AdminClient", "TestNode", "Simulation",
                "SchemaRegistry", "Metering",
            ]),
        tests("AdminClient", ["Primitives", "WireProtocol", "Transport"]),
        tests(
            "MyelinClient", ["Primitives", "RecordBatch", "KafkaProtocol", "WireProtocol", "AdminClient", "TestNode"]),
        tests("Tables", ["Primitives", "AdminClient", "MyelinClient", "TestNode"]),
        tests("UsageStore", ["Primitives", "Metering", "Usage"]),
        tests(
            "Portal",
            [
                "Primitives", "Governance", "WireProtocol", "Transport", "AdminClient", "MyelinClient", "Tables",
                "SchemaRegistry", "Metering", "Usage", "UsageStore", "Ledger", "TestNode", logging,
            ] + crypto),
        .testTarget(
            name: "CLITests",
            dependencies: [
                "CommandLineTool", "myelin", "MyelinClient", "AdminClient", "WireProtocol", "Transport", "Primitives",
                "RecordBatch", "TestNode", "SchemaRegistry", "RegistryClient",
            ], path: "Tests/CLITests", swiftSettings: testing),
    ]
)
