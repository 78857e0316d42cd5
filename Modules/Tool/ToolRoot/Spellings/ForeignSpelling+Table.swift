// SPDX-License-Identifier: Apache-2.0

extension ForeignSpelling {
    /// The spellings of rpk, kcat and Kafka's scripts. The first entry that fits counts.
    ///
    /// A spelling is accepted only if it means here what it means there, with its value unchanged. Else it is answered.
    static let table = topLevel + topics + records + groups + everywhere

    private static let topLevel: [ForeignSpelling] = [
        .init("produce kafka-console-producer", in: [""], .command("topic produce")),
        .init("consume", in: [""], .command("topic consume")),
        .init("kafka-console-consumer", in: [""], .command("topic consume --follow")),
        .init("topics kafka-topics", in: [""], .command("topic")),
        .init("groups consumer-groups kafka-consumer-groups", in: [""], .command("group")),
        .init("schemas", in: [""], .command("schema")),
        .init("team teams", in: [""], .command("tenant")),
        .init("login", in: [""], .command("portal login")),
        .init("profile", in: [""], .command("config profile")),
        .init("metadata status", in: ["cluster"], .command("info")),
        .init(
            "cost costs billing", in: [""],
            .answer(
                "A team's costs: myelin usage. A topic's: myelin topic costs. Monthly statements: myelin statement. "
                    + "Budgets and prices: myelin budget, myelin price")),
        .init("-C", in: [""], .answer("Write: myelin topic consume TOPIC")),
        .init("-P", in: [""], .answer("Write: myelin topic produce TOPIC")),
        .init("-L", in: [""], .answer("Write: myelin cluster info, or myelin topic describe TOPIC")),
        .init("kcat kafkacat", in: [""], .answer("Write: myelin topic consume TOPIC, or myelin topic produce TOPIC")),
        .init("kafka-configs", in: [""], .answer("Write: myelin config describe, or myelin config alter")),
        .init("kafka-get-offsets", in: [""], .answer("Write: myelin topic describe TOPIC")),
        .init("kafka-delete-records", in: [""], .answer("Write: myelin topic trim TOPIC --before OFFSET")),
        .init("kafka-reassign-partitions", in: [""], .answer("Write: myelin partition move")),
        .init("kafka-leader-election", in: [""], .answer("Write: myelin partition elect-leader")),
        .init("kafka-producer-perf-test kafka-consumer-perf-test", in: [""], .term(for: "bench")),
        .init("acls kafka-acls security", in: [""], .term(for: "acl")),
        .init("chargeback showback", in: [""], .term(for: "statement")),
        .init("failover mirror", in: [""], .term(for: "link")),
        .init("gdpr", in: [""], .term(for: "privacy")),
        .init("mtls tls", in: [""], .term(for: "certs")),
        .init("rbac", in: [""], .term(for: "role")),
        .init("registry", in: [""], .term(for: "schema")),
        .init("slo", in: [""], .term(for: "objective")),
        .init("transaction kafka-transactions", in: [""], .term(for: "txn")),
        .init("create", in: ["acl"], .term(for: "allow")),
        .init("create", in: ["schema"], .term(for: "register")),
    ]

    private static let topics: [ForeignSpelling] = [
        .init("--list", in: ["topic", "group"], .command("list")),
        .init("--create", in: ["topic"], .command("create")),
        .init("--describe", in: ["topic"], .command("describe")),
        .init("--alter alter-config", in: ["topic"], .command("alter")),
        .init("--delete", in: ["topic", "group"], .command("delete")),
        .init(
            "config", in: ["topic"],
            .answer("Write: myelin topic describe TOPIC, or myelin topic alter TOPIC --set KEY=VALUE")),
        .init(
            "add-partitions", in: ["topic"], .answer("Give the new total: myelin topic alter TOPIC --partitions COUNT")),
        .init("trim-prefix", in: ["topic"], .answer("Write: myelin topic trim TOPIC --before OFFSET")),
        .init(
            "--topic -t", in: ["create", "describe", "alter", "delete", "produce", "consume"].map { "topic \($0)" },
            .argument),
        .init("--topic --regex", in: ["topic list"], .answer("Give names or patterns: myelin topic list 'orders*'")),
        .init("--regex -r", in: ["topic delete", "topic consume"], .answer("Name each topic in full")),
        .init("--config --topic-config -c", in: ["topic create", "topic alter"], .option("--set")),
        .init("--replicas", in: ["topic create"], .option("--replication-factor")),
        .init("-d", in: ["topic create"], .flag("--dry-run")),
        .init("--add-config", in: ["topic alter"], .option("--set")).onlyFor(isNoList),
        .init("--add-config", in: ["topic alter"], .answer("Write --set KEY=VALUE for each setting")),
        .init("--delete-config --delete -d", in: ["topic alter"], .option("--unset")).onlyFor(isNoList),
        .init("--delete-config --delete -d", in: ["topic alter"], .answer("Write --unset KEY for each setting")),
        .init("--print-all -a --print-configs -c", in: ["topic describe"], .flag("--all")),
        .init("--print-partitions -p", in: ["topic describe"], .flag("")),
        .init("-i", in: ["topic list"], .flag("--internal")),
        .init("--exclude-internal", in: ["topic list"], .flag("")),
    ]

    private static let records: [ForeignSpelling] = [
        .init("-P", in: [produce], .flag("")),
        .init("-k", in: [produce], .option("--key")),
        .init("-K", in: [produce], .option("--key-separator")),
        .init("-p", in: [produce], .option("--partition")),
        .init("-z --compression-codec", in: [produce], .option("--compression")),
        .init("-Z --tombstone", in: [produce], .flag("--empty-as-null")),
        .init("-H --header", in: [produce], .answer("Write --header NAME=VALUE")).onlyFor { !$0.contains("=") },
        .init("-l", in: [produce], .answer("Write --file FILE")),
        .init("--property --reader-property --format", in: [produce], .answer("For keys, write --key-separator TEXT")),
        .init("-C", in: [consume], .flag("")),
        .init("--from-beginning", in: [consume], .flag("--from earliest")),
        .init("--offset -o", in: [consume], .option("--from")).onlyFor(isStart),
        .init(
            "--offset -o", in: [consume],
            .answer("Write --follow for new records, or --from with an offset, -N or a time")
        )
        .onlyFor { !isOutputFormat($0) },
        .init("--max-messages --num -c", in: [consume], .option("--max")),
        .init("--partition -p", in: [consume], .option("--partitions")),
        .init("-e", in: [consume], .flag("--until end")),
        .init("-f", in: [consume], .answer("Here -f is --follow. Write --format, with %v for the value")).onlyFor {
            $0.contains("%")
        },
        .init("--format", in: [consume], .option("--output")).onlyFor(isOutputFormat),
        .init("-J", in: [consume], .answer("Write --output json")),
        .init(
            "--property --formatter-property -K", in: [consume],
            .answer(#"For keys, write --verbose or --format '%k %v\n'"#)),
        .init("--isolation-level", in: [consume], .answer("Write --read-uncommitted, or leave it out")),
        .init(
            "--group -g -G", in: [consume],
            .answer("The command joins no group. To see where one stands: myelin group lag GROUP")),
    ]

    private static let groups: [ForeignSpelling] = [
        .init("--describe", in: ["group"], .command("lag")),
        .init("reset", in: ["group"], .command("reset-offsets")),
        .init("--reset-offsets", in: ["group"], .command("reset-offsets")).untilExecuted,
        // A number behind rpk's --to is a time, and here it is an offset.
        .init(
            "seek", in: ["group"], .answer("Write: myelin group reset-offsets GROUP --to earliest, latest or a time")),
        .init(
            "offset-delete --delete-offsets", in: ["group"],
            .answer("To delete all of its offsets: myelin group delete GROUP")),
        .init("--group", in: ["group describe", "group lag", "group delete"], .argument),
        .init("--all-groups --offsets", in: ["group lag"], .flag("")),
        .init("--members --state", in: ["group lag"], .answer("Write: myelin group describe GROUP")),
        .init("--group", in: [reset], .argument).untilExecuted,
        .init("--all-topics", in: [reset], .flag("")).untilExecuted,
        .init("--to-earliest", in: [reset], .flag("--to earliest")).untilExecuted,
        .init("--to-latest", in: [reset], .flag("--to latest")).untilExecuted,
        .init("--to-current", in: [reset], .flag("--to current")).untilExecuted,
        .init("--to-offset", in: [reset], .option("--to")).onlyFor(isOffset).untilExecuted,
        .init(
            "--to-offset --shift-by", in: [reset],
            .answer("Write --to N for an offset, and --to +N or --to -N to shift")),
        .init("--to-datetime", in: [reset], .answer("Write --to with a time and its zone, such as 2027-01-31T18:00Z")),
        .init("--by-duration", in: [reset], .answer("Write --to with an age, such as 2h")),
        .init("--topics", in: [reset], .answer("Write --topic TOPIC for each topic")),
        .init("--execute", in: [reset], .flag("--yes")),
    ]

    /// Each counts only in a command that has what it stands for.
    private static let everywhere: [ForeignSpelling] = [
        .init("ls", .command("list")),
        .init("--team", .option("--tenant")),
        .init("--dry", .flag("--dry-run")),
        .init("--no-confirm", .flag("--yes")),
        .init("--format", .option("--output")).onlyFor(isOutputFormat),
        .init("--bootstrap-server --brokers --broker-list -b", .kafkaPort),
        .init(
            "--bootstrap-server --brokers --broker-list -b",
            .answer("Name a broker's RPC port with --cluster, or a portal with --portal")),
        .init("--zookeeper -X", .answer("Name a broker's RPC port with --cluster HOST:9190")),
        .init(
            "--command-config --consumer.config --producer.config",
            .answer(
                "Name a broker's RPC port with --cluster HOST:9190, and log in with --login USER or --certificate FILE")
        ),
    ]

    private static let produce = "topic produce"
    private static let consume = "topic consume"
    private static let reset = "group reset-offsets"

    /// Kafka's scripts split such a value at commas, and take square brackets for quotes.
    @Sendable private static func isNoList(_ value: String) -> Bool { !value.contains(",") && !value.contains("[") }

    @Sendable private static func isOffset(_ value: String) -> Bool {
        value.first?.isNumber == true && Int64(value) != nil
    }

    @Sendable private static func isStart(_ value: String) -> Bool {
        ["beginning", "earliest", "start"].contains(value) || isOffset(String(value.trimmingPrefix("-")))
    }

    @Sendable private static func isOutputFormat(_ value: String) -> Bool { ["table", "json", "yaml"].contains(value) }
}
