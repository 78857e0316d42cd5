// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Testing
import ToolRoot

@Suite("the spellings of other tools")
struct ForeignSpellingTests {
    private func words(_ line: String) -> [String] { line.split(separator: " ").map(String.init) }

    @Test(
        "are translated, and values stay as they are",
        arguments: [
            ("topic ls", "topic list"), ("-o json team ls", "-o json tenant list"), ("login", "portal login"),
            ("quota list --team=shop", "quota list --tenant shop"), ("help team", "help tenant"),
            ("--portal http://p topic ls", "topic list --portal http://p"),
            ("topic create t -c a=b --replicas 3 --dry", "topic create t --set a=b --replication-factor 3 --dry-run"),
            ("kafka-topics.sh --topic t --partitions 2 --create", "topic create t --partitions 2"),
            ("topic alter-config t --set a=b -d c", "topic alter t --set a=b --unset c"),
            ("consume --topic t --from-beginning", "topic consume t --from earliest"),
            ("kafka-console-consumer --topic t", "topic consume --follow t"),
            ("consume -t t -o -5 -c 2 -o json", "topic consume t --from=-5 --max 2 -o json"),
            ("produce --topic ls --value --topic -k --team", "topic produce ls --value --topic --key=--team"),
            ("topic delete --topic -y", "topic delete -- -y"), ("produce -- --topic", "topic produce -- --topic"),
            ("--portal http://p connector put c --format json", "connector put --portal http://p c --format json"),
            ("topic ls --format json", "topic list --output json"),
            ("produce t -K=", "topic produce t --key-separator ="),
            ("group --describe --group g", "group lag g"), ("connector ls --dry", "connector ls --dry"),
        ])
    func accepted(line: String, meaning: String) throws {
        #expect(try Translation(words(line)).arguments == words(meaning))
    }

    @Test(
        "a reset in Kafka's words changes nothing without --execute",
        arguments: [
            "group --reset-offsets --group g --to earliest", "group reset-offsets g --to-earliest --yes",
            "kafka-consumer-groups --group g --all-topics --to-offset 5 --reset-offsets",
        ])
    func reset(line: String) throws {
        #expect(try Translation(words(line)).arguments.contains("--dry-run"))
        #expect(try !Translation(words(line + " --execute")).arguments.contains("--dry-run"))
    }

    @Test("a Kafka port never becomes --cluster")
    func kafkaPort() throws {
        let translation = try Translation(words("--bootstrap-server b1:9092 topic ls"))
        #expect(translation.arguments == ["topic", "list"])
        #expect(translation.kafkaAddress == "b1:9092")
    }

    @Test(
        "what would mean something else is answered with the equivalent",
        arguments: [
            ("cost", "myelin usage"), ("group seek g --to 1700000000", "myelin group reset-offsets"),
            ("topic add-partitions t --num 2", "--partitions COUNT"),
            ("topic alter t --add-config a=b,c=d", "for each"),
            ("group reset-offsets g --shift-by 5 --execute", "--to +N"), ("consume t -o end", "--follow"),
            ("group reset-offsets g --to-offset -5 --execute", "--to -N"), ("consume t -f %s", "--format"),
            ("consume t --group g", "joins no group"), ("-b b1:9092 -t t -C", "myelin topic consume"),
            ("topic alter t --add-config a=[b]", "for each"), ("produce t -H a:b", "NAME=VALUE"),
            ("tenant delete t --brokers b1:9092", "--portal"),
            ("topic rename orders --set a=b", "there is no command 'topic rename'"),
            ("nonsense --help", "there is no command 'nonsense'"),
        ])
    func answered(line: String, answer: String) async {
        let run = await tool(words(line))
        #expect(run.status == .usage)
        #expect(run.errors.contains(answer), "\(run.errors)")
    }

    @Test("--help lists twelve commands, and help --all the rest by subject")
    func help() async throws {
        let brief = await tool(["--help"], terminal: Terminal(width: 200)).output
        let list = try #require(brief.split(separator: "SUBCOMMANDS:\n").last?.split(separator: "\n\n").first)
        #expect(list.split(separator: "\n").count == 12)
        #expect(brief.contains("myelin help --all") && !brief.contains("cost-centre"))
        let all = await tool(["help", "--all"]).output
        #expect(all.contains("CHARGEBACK SUBCOMMANDS:") && all.contains("cost-centre"))
    }
}
