// SPDX-License-Identifier: Apache-2.0

import Foundation

// Reads passwords in ways that keep them out of process lists and shell history.

extension CommandEnvironment {
    /// Prompts at the terminal with echo turned off.
    ///
    /// - Returns: nil if the terminal is not interactive.
    package func askSecret(_ prompt: String) throws -> String? {
        guard terminal.isInteractive else { return nil }
        var shown = termios()
        tcgetattr(STDIN_FILENO, &shown)
        var hidden = shown
        hidden.c_lflag &= ~tcflag_t(ECHO)
        tcsetattr(STDIN_FILENO, TCSAFLUSH, &hidden)
        let restored = shown
        // Restore the terminal even if a second Ctrl-C ends the process during the prompt.
        lastWords.prepare {
            var shown = restored
            tcsetattr(STDIN_FILENO, TCSANOW, &shown)
        }
        defer {
            tcsetattr(STDIN_FILENO, TCSANOW, &shown)
            lastWords.prepare(nil)
            console.note("")
        }
        console.note("\(prompt): ", terminator: "")
        var line = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
        while poll(&line, 1, 100) == 0 { try Task.checkCancellation() }
        return readLine() ?? ""
    }

    /// The first line of a file; `-` is standard input.
    package func readSecret(from path: String) throws -> String {
        let file: TextFile
        do { file = try TextFile(path, in: self) } catch let failure as Failure {
            throw Failure("no password can be read: \(failure.message)", advice: failure.advice)
        }
        let line = file.text.prefix { !$0.isNewline }
        guard let first = line.first, let last = line.last else {
            throw Failure("no password can be read from \(file.name): its first line is empty")
        }
        // Blanks may be meant, so they stay. But an editor does not show them.
        if first.isWhitespace || last.isWhitespace {
            console.tell("\(file.name):1: the line begins or ends with a blank, which counts as part of the password")
        }
        return String(line)
    }
}

package enum Secret {
    /// Without letters and digits that look alike.
    private static let characters = Array("abcdefghijkmnpqrstuvwxyzACDEFGHJKLMNPQRTUVWXYZ2346789")

    /// Random letters and digits, some 137 bits.
    package static func make() -> String {
        var generator = SystemRandomNumberGenerator()
        return String((0..<24).compactMap { _ in characters.randomElement(using: &generator) })
    }
}
