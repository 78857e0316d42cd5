// SPDX-License-Identifier: Apache-2.0

/// Whole programs that write to a topic or read it, in several languages. They run as they stand.
package struct Snippets: Sendable {
    package enum Use: String, Sendable { case write, read }

    package struct Snippet: Sendable {
        let group: String
        package let language: String
        let isFirst: Bool
        /// What to do with the code.
        let how: String
        package let code: String
    }

    private struct Language: Sendable {
        let name: String
        let how: String
        let write, read: Template
    }

    private static let languages = [
        Language(
            name: "Python", how: "Run pip install confluent-kafka, then this.",
            write: Template("write-python", PackageResources.write_python_mustache, in: .code),
            read: Template("read-python", PackageResources.read_python_mustache, in: .code)),
        Language(
            name: "kcat", how: "Paste it into a terminal.",
            write: Template("write-kcat", PackageResources.write_kcat_mustache, in: .command),
            read: Template("read-kcat", PackageResources.read_kcat_mustache, in: .command)),
        Language(
            name: "Java",
            how:
                "Save it as Events.java; with kafka-clients and its jars in the folder lib: java -cp 'lib/*' Events.java",
            write: Template("write-java", PackageResources.write_java_mustache, in: .code),
            read: Template("read-java", PackageResources.read_java_mustache, in: .code)),
        Language(
            name: "Go", how: "Save it as main.go, then: go mod init events && go mod tidy && go run .",
            write: Template("write-go", PackageResources.write_go_mustache, in: .code),
            read: Template("read-go", PackageResources.read_go_mustache, in: .code)),
        Language(
            name: "Swift",
            how: "Save it as main.swift of a program that depends on Myelin’s package, product MyelinClient.",
            write: Template("write-swift", PackageResources.write_swift_mustache, in: .code),
            read: Template("read-swift", PackageResources.read_swift_mustache, in: .code)),
    ]

    static let templates = languages.flatMap { [$0.write, $0.read] }

    let use: String
    /// The HTML id of this set of language tabs, unique on its page.
    let group: String
    package let snippets: [Snippet]
    /// Whether the section is expanded when the page loads.
    var isOpen = true
    /// nil unless the page waits for the first event.
    var arrival: ArrivalView?

    package init(to use: Use, _ topic: String, as client: ClientSettings) {
        self.use = use == .write ? "Send an event" : "Read events"
        let group = use.rawValue
        let blanks = Blanks(topic: topic, client)
        self.group = group
        snippets = Self.languages.enumerated().map { index, language in
            let code = (use == .write ? language.write : language.read).render(blanks)
            return Snippet(
                group: group, language: language.name, isFirst: index == 0, how: language.how,
                code: String(code.last == "\n" ? code.dropLast() : code[...]))
        }
    }
}

/// What a client needs to log in.
package struct ClientSettings: Sendable {
    /// By Kafka's names. Without a password programs take it from their environment.
    let config: [String: String]
    /// RPC addresses of some brokers, for the native client.
    let rpc: String
    let rpcUsesTLS: Bool

    var user: String { config["sasl.username"] ?? "" }
    /// PEM of the authority that clients have to trust; nil where they need none.
    var trust: String? { config["ssl.ca.pem"] }

    package init(config: [String: String], rpc: String, rpcUsesTLS: Bool) {
        self.config = config
        self.rpc = rpc
        self.rpcUsesTLS = rpcUsesTLS
    }
}

/// The values that the snippet templates insert.
private struct Blanks: Sendable {
    struct Setting: Sendable {
        let name, value: String
    }

    /// The certificate that clients have to trust lies beside the program.
    private static let trustFile = "myelin-ca.pem"

    let topic, user, rpc: String
    let password: String?
    /// The settings by librdkafka's names, without the password.
    let settings: [Setting]
    /// Without user and password.
    let javaSettings: [Setting]
    let rpcUsesTLS: Bool
    /// The CA file for the RPC connection; nil to use the system's trust store.
    let rpcTrustFile: String?

    init(topic: String, _ client: ClientSettings) {
        self.topic = topic
        (user, rpc, password) = (client.user, client.rpc, client.config["sasl.password"])
        let names = ["bootstrap.servers", "security.protocol", "sasl.mechanism"]
        let common = names.compactMap { name in client.config[name].map { Setting(name: name, value: $0) } }
        let trustFile = client.trust == nil ? nil : Self.trustFile
        settings =
            common + [Setting(name: "sasl.username", value: client.user)]
            + [trustFile].compactMap { $0.map { Setting(name: "ssl.ca.location", value: $0) } }
        javaSettings =
            common
            + (trustFile.map {
                [
                    Setting(name: "ssl.truststore.type", value: "PEM"),
                    Setting(name: "ssl.truststore.location", value: $0),
                ]
            } ?? [])
        rpcUsesTLS = client.rpcUsesTLS
        rpcTrustFile = rpcUsesTLS ? trustFile : nil
    }
}
