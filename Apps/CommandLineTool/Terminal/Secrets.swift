// SPDX-License-Identifier: Apache-2.0

import Foundation

// Reads passwords in ways that keep them out of process lists and shell history.

extension CommandEnvironment {
    /// Prompts at the terminal with echo turned off.
    ///
    /// - Returns: nil if the terminal is not interactive.
    func askSecret(_ prompt: String) throws -> String? {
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
    func readSecret(from path: String) throws -> String {
        do {
            let data = try (path == "-" ? input() : FileHandle(forReadingFrom: URL(filePath: path))).readToEnd()
            let line = String(decoding: data ?? Data(), as: UTF8.self).prefix { !$0.isNewline }
            guard !line.isEmpty else { throw Failure("its first line is empty") }
            return String(line)
        } catch {
            let name = path == "-" ? "standard input" : path
            throw Failure("no password can be read from \(name): \((error as? Failure)?.message ?? reason(error))")
        }
    }
}

enum Secret {
    /// Without letters and digits that look alike.
    private static let characters = Array("abcdefghijkmnpqrstuvwxyzACDEFGHJKLMNPQRTUVWXYZ2346789")

    /// Random letters and digits, some 137 bits.
    static func make() -> String {
        var generator = SystemRandomNumberGenerator()
        return String((0..<24).compactMap { _ in characters.randomElement(using: &generator) })
    }
}
