// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import Testing

// ArgumentParser remembers for the whole process which shell's script it made last, and adds a line to the names that
// it gives zsh. So these tests take turns, and zsh is not the last of the shells.
@Suite("shell completion", .serialized)
struct CompletionTests {
    @Test("shells can complete every command", arguments: ["bash", "zsh", "fish"])
    func completions(shell: String) async {
        let run = await tool(["completions", shell])
        #expect(run.status == .success)
        for word in ["reset-offsets", "partition", "--dry-run", "latency"] {
            #expect(run.output.contains(word.hasPrefix("--") && shell == "fish" ? "dry-run" : word))
        }
    }

    @Test("shells are told the names of the cluster that is named, of profiles and of settings")
    func names() async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "myelin-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try await ScriptedNode.with { node in
            let environment = ["HOME": folder]
            _ = await tool(["config", "profile", "add", "mine", node.address], environment: environment)
            for words in [["--cluster", node.address], ["--cluster=\(node.address)"], []] {
                let typed = ["myelin", "topic", "describe"] + words + [""]
                let run = await tool(
                    ["---completion", "topic", "describe", "--", "positional@0", "\(typed.count - 1)", "0"] + typed,
                    environment: environment)
                #expect(run.status == .success)
                #expect(run.output == "orders\n", "\(words)")
            }
            let profile = await tool(
                ["---completion", "topic", "list", "--", "--profile", "3", "0", "myelin", "topic", "--profile", ""],
                environment: environment)
            #expect(profile.output == "mine\n")
        }
    }
}
