// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool

struct CompletionsCommand: ParsableCommand, ToolCommand {
    enum Shell: String, CaseIterable, ExpressibleByArgument {
        case bash, zsh, fish
    }

    static let configuration = CommandConfiguration(
        commandName: "completions", abstract: "Prints a shell completion script.",
        discussion: """
            EXAMPLES:
              source <(myelin completions bash)
              mkdir -p ~/.zfunc && myelin completions zsh > ~/.zfunc/_myelin
              myelin completions fish > ~/.config/fish/completions/myelin.fish
            """)

    @Argument(help: "bash, zsh or fish.")
    var shell: Shell

    func run(in context: CommandEnvironment) async throws {
        let kind: CompletionShell =
            switch shell {
            case .bash: .bash
            case .zsh: .zsh
            case .fish: .fish
            }
        try context.console.print(MyelinCommand.completionScript(for: kind))
        if shell == .bash { try context.console.print(Self.wholeWords) }
    }

    /// Bash splits words at colons and equals signs. Without this, the completion script would take the port of an
    /// address for a command.
    private static let wholeWords = """

        _myelin_whole_words() {
            local -a words=()
            local -i index current=0
            for ((index = 0; index < ${#COMP_WORDS[@]}; index++)); do
                if ((0 < index && index < COMP_CWORD)) &&
                    [[ ${COMP_WORDS[index]} == [:=] || ${COMP_WORDS[index - 1]} == [:=] ]]; then
                    words[${#words[@]} - 1]+=${COMP_WORDS[index]}
                else
                    words+=("${COMP_WORDS[index]}")
                fi
                ((index == COMP_CWORD)) && current=$((${#words[@]} - 1))
            done
            local -a COMP_WORDS=("${words[@]}")
            local -i COMP_CWORD=current
            _myelin "$@"
        }
        complete -o filenames -F _myelin_whole_words myelin
        """
}
