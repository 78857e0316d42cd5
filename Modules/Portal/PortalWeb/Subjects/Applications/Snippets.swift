// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy
internal import Text

/// Whole programs that write to a topic or read it, in several languages. They run as they stand.
package struct Snippets: Sendable {
    package enum Use: String, Sendable { case write, read }

    package struct Snippet: Sendable {
        let group: String
        package let language: String
        var isFirst = false
        /// What to do with the code.
        let how: String
        package let code: String
    }

    private struct Language: Sendable {
        let name: String
        var how: String
        let write, read: Template

        func suits(_ login: ClientLogin, usesRegistry: Bool) -> Bool {
            // A token file needs a callback, which only these programs have.
            guard login.tokenFile == nil else { return name == "Python" || name == "Java" && !usesRegistry }
            return login.isPassword || name != "Swift"
        }
    }

    /// What the programs write to a topic without a schema. The queries of the manual use its fields.
    static let event: JSONValue = ["store": "Rome", "total": .number("12.5"), "email": "ann@example.com"]

    /// A query on the fields of `event`.
    static func query(on table: String) -> String { "SELECT store, sum(total) AS total FROM \(table) GROUP BY store" }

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
            name: "Node.js",
            how: "Save it as records.cjs, then: npm install @confluentinc/kafka-javascript && node records.cjs",
            write: Template("write-node", PackageResources.write_node_mustache, in: .code),
            read: Template("read-node", PackageResources.read_node_mustache, in: .code)),
        Language(
            name: "Java",
            how:
                "Save it as Records.java; with kafka-clients and its jars in the folder lib: java -cp 'lib/*' Records.java",
            write: Template("write-java", PackageResources.write_java_mustache, in: .code),
            read: Template("read-java", PackageResources.read_java_mustache, in: .code)),
        Language(
            name: "Go", how: "Save it as main.go, then: go mod init records && go mod tidy && go run .",
            write: Template("write-go", PackageResources.write_go_mustache, in: .code),
            read: Template("read-go", PackageResources.read_go_mustache, in: .code)),
        Language(
            name: "Swift",
            how: "Save it as main.swift of a package that depends on Myelin’s package, product MyelinClient.",
            write: Template("write-swift", PackageResources.write_swift_mustache, in: .code),
            read: Template("read-swift", PackageResources.read_swift_mustache, in: .code)),
    ]

    private static let pythonWithSchema = Language(
        name: "Python", how: "",
        write: Template("write-schema-python", PackageResources.write_schema_python_mustache, in: .code),
        read: Template("read-schema-python", PackageResources.read_schema_python_mustache, in: .code))

    static let templates = (languages + [pythonWithSchema]).flatMap { [$0.write, $0.read] }

    /// The other languages have no program for a schema, and their plain JSON would spoil the topic.
    private static func languages(for schema: SnippetSchema) -> [Language] {
        var python = pythonWithSchema
        let extra =
            (schema.isAvro ? "avro" : schema.isJSON ? "json" : "protobuf") + (schema.encryption == nil ? "" : ",rules")
        let source =
            schema.protobufText == nil ? "the schema’s text as record.proto" : "the file of the tab record.proto"
        let classes = "Save \(source) and run protoc --python_out=. record.proto. "
        python.how = (schema.message == nil ? "" : classes) + "Run pip install 'confluent-kafka[\(extra)]', then this."
        if let encryption = schema.encryption { python.how += " \(encryption.advice)" }
        guard schema.avroJSON != nil, schema.encryption?.isDisabled != true,
            var java = languages.first(where: { $0.name == "Java" })
        else { return [python] }
        java.how = java.how.replacing("kafka-clients and its", with: "kafka-clients, kafka-avro-serializer and their")
        if let encryption = schema.encryption {
            java.how += " It also needs \(encryption.javaArtifacts) in that folder. \(encryption.advice)"
        }
        return [python, java]
    }

    let use: String
    /// The HTML id of this set of language tabs, unique on its page.
    let group: String
    package private(set) var snippets: [Snippet] = []
    /// Whether the section is expanded when the page loads.
    /// nil unless the page waits for the first record.
    var arrival: ArrivalView?
    /// Why there are no programs.
    private(set) var withheld: String?
    /// Whether the programs write `event`.
    private(set) var writesPlainJSON = false
    /// What the programs of all languages should heed.
    private(set) var tuningAdvice: String?

    init(to use: Use, withheld reason: String?) {
        (self.use, group, withheld) = (use == .write ? "Send a record" : "Read records", use.rawValue, reason)
    }

    package init(to use: Use, _ topic: String, as client: ClientSettings) {
        self.init(to: use, topic, as: client, schema: nil, via: .network)
    }

    /// - Parameter curl: Comes first, since it needs nothing installed.
    init(
        to use: Use, _ topic: String, as client: ClientSettings, schema: SnippetSchema?, via path: ReplicationVia,
        curl: CurlCommand? = nil
    ) {
        self.init(to: use, withheld: nil)
        let tuning: ProducerTuning? = use == .write && path == .store ? ProducerTuning.throughStore : nil
        if let tuning {
            tuningAdvice = "Writes to this topic wait for the object store. " + tuning.advice.joined(separator: " ")
        } else if path == .store {
            tuningAdvice = "To keep a consumer in its zone, add client.rack=ZONE."
        }
        writesPlainJSON = use == .write && schema == nil
        // HTTP produce refuses a schema that encrypts.
        if let curl, schema?.encryption == nil {
            snippets = [Snippet(group: group, language: "curl", how: "Paste it into a terminal.", code: curl.text)]
        }
        // A topic with a JSON Schema may also have plain JSON, which Confluent's deserializers refuse.
        let serializerSchema = use == .read && schema?.isJSON == true && schema?.encryption == nil ? nil : schema
        let blanks = Blanks(to: use, topic, client, serializerSchema, tuning)
        for language in serializerSchema.map(Self.languages(for:)) ?? Self.languages
        where language.suits(client.login, usesRegistry: serializerSchema != nil) {
            let code = (use == .write ? language.write : language.read).render(blanks)
            let trimmed = String(code.last == "\n" ? code.dropLast() : code[...])
            snippets.append(Snippet(group: group, language: language.name, how: language.how, code: trimmed))
        }
        if let text = schema?.protobufText {
            let how = "The schema without its tags, which the serializer reads from the registry."
            snippets.append(Snippet(group: group, language: "record.proto", how: how, code: text))
        }
        snippets[0].isFirst = true
    }
}

/// What a client needs to log in.
package struct ClientSettings: Sendable {
    /// By Kafka's names. Without a password programs take it from their environment.
    let config: [String: String]
    /// RPC addresses of some brokers, for the native client.
    let rpc: String
    let rpcUsesTLS: Bool
    let user: String

    var login: ClientLogin { ClientLogin(in: config) ?? .password(user: user) }
    /// PEM of the authority that clients have to trust; nil where they need none.
    var trust: String? { config["ssl.ca.pem"] }

    /// - Parameter user: The application, if the settings do not name it.
    package init(config: [String: String], rpc: String, rpcUsesTLS: Bool, user: String? = nil) {
        self.user = user ?? config["sasl.username"] ?? ""
        self.config = config
        self.rpc = rpc
        self.rpcUsesTLS = rpcUsesTLS
    }
}

/// The values that the snippet templates insert.
private struct Blanks: Sendable {
    struct Setting: Sendable {
        let name, value: String

        static func list(_ settings: [String: String]) -> [Setting] {
            settings.sorted { $0.key < $1.key }.map { Setting(name: $0.key, value: $0.value) }
        }
    }

    /// The certificate that clients have to trust lies beside the program.
    private static let trustFile = KeyView.trustFile

    let event = Snippets.event.text(in: JSONStyle(.spaced))
    let framingNote = "A record that was written with a JSON Schema begins with 0 and four bytes of the schema's id."
    let topic, user, rpc: String
    let password: String?
    let usesPassword: Bool
    /// Whether the program takes the password from its environment.
    let readsPassword: Bool
    /// Nil unless the token is in a file.
    let tokenFile, pythonTokenCallback: String?
    let javaAllowedURL: Setting?
    /// How an identity logs in to the schema registry; empty for a password.
    let registrySettings, javaRegistrySettings: [Setting]
    /// The settings by librdkafka's names, without the password.
    let settings: [Setting]
    /// Without user and password.
    let javaSettings: [Setting]
    let rpcUsesTLS: Bool
    /// The CA file for the RPC connection; nil to use the system's trust store.
    let rpcTrustFile: String?
    let schema: SnippetSchema?
    let registryTrustFile: String?

    init(
        to use: Snippets.Use, _ topic: String, _ client: ClientSettings, _ schema: SnippetSchema?,
        _ tuning: ProducerTuning?
    ) {
        (self.topic, self.schema) = (topic, schema)
        (user, rpc, password) = (client.user, client.rpc, client.config["sasl.password"])
        let login = client.login
        (usesPassword, readsPassword) = (login.isPassword, login.isPassword && password == nil)
        tokenFile = login.tokenFile
        pythonTokenCallback = login.tokenFile.map { _ in ClientLogin.pythonTokenCallback }
        javaAllowedURL = login.tokenURL.map { Setting(name: ClientLogin.javaAllowedURLs, value: $0) }
        registrySettings = Setting.list(login.registrySettings(forJava: false) ?? [:])
        javaRegistrySettings = Setting.list(login.registrySettings(forJava: true) ?? [:])
        let names = ["bootstrap.servers", "security.protocol", "sasl.mechanism"]
        let proof = login.settings.filter { !names.contains($0.key) }
        let javaProof = login.isPassword ? [:] : login.settings.forJava.filter { !names.contains($0.key) }
        let common = names.compactMap { name in client.config[name].map { Setting(name: name, value: $0) } }
        let trustFile = client.trust == nil ? nil : Self.trustFile
        let advised = client.config.timeouts.merging(use == .write ? ProducerSafeguard.settings : [:]) { $1 }
        let tuned = advised.merging(tuning?.librdkafka ?? [:]) { $1 }
        let tunedForJava = advised.forJava.merging(tuning?.java ?? [:]) { $1 }
        settings =
            common + Setting.list(tuned) + Setting.list(proof)
            + [trustFile].compactMap { $0.map { Setting(name: "ssl.ca.location", value: $0) } }
        javaSettings =
            common + Setting.list(tunedForJava) + Setting.list(javaProof)
            + (trustFile.map {
                [
                    Setting(name: "ssl.truststore.type", value: "PEM"),
                    Setting(name: "ssl.truststore.location", value: $0),
                ]
            } ?? [])
        registryTrustFile = schema?.registryUsesTLS == true ? trustFile : nil
        rpcUsesTLS = client.rpcUsesTLS
        rpcTrustFile = rpcUsesTLS ? trustFile : nil
    }
}
