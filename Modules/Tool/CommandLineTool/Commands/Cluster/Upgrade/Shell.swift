// SPDX-License-Identifier: Apache-2.0

import Foundation

/// Runs a command of the user's.
enum Shell {
    /// `POSIX_SPAWN_SETSID`, which spawn.h declares only under `_GNU_SOURCE`.
    private static let ownSession: Int32 = 0x80

    /// Returns when the shell has exited, even if it left processes running. Foundation's `Process` would wait for
    /// those too, because they inherit the descriptor that it uses to detect the exit.
    ///
    /// The command runs in its own session, so Ctrl-C does not reach it and it cannot prompt for a password. Its output
    /// goes to standard error.
    /// - Returns: The exit status, or 128 plus the number of the signal that ended it.
    static func run(_ command: String) async throws -> Int32 {
        try await withCheckedThrowingContinuation { done in
            Thread.detachNewThread { done.resume(with: Result { try spawn(command) }) }
        }
    }

    private static func spawn(_ command: String) throws -> Int32 {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
        posix_spawn_file_actions_adddup2(&actions, STDERR_FILENO, STDOUT_FILENO)
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        // Our threads block signals. A command that inherited that mask could not be stopped by a signal.
        var blocked = sigset_t()
        sigemptyset(&blocked)
        posix_spawnattr_setsigmask(&attributes, &blocked)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | ownSession))
        var arguments: [UnsafeMutablePointer<CChar>?] = [strdup("sh"), strdup("-c"), strdup(command), nil]
        defer { for argument in arguments { free(argument) } }
        var child: pid_t = 0
        let problem = posix_spawn(&child, "/bin/sh", &actions, &attributes, &arguments, environ)
        guard problem == 0 else { throw Failure("'/bin/sh' does not start: \(systemText(problem))") }
        var status: Int32 = 0
        while waitpid(child, &status, 0) < 0 {
            guard errno == EINTR else { throw Failure("'\(command)' was lost: \(systemText(errno))") }
        }
        let signal = status & 0x7f
        return signal == 0 ? status >> 8 & 0xff : 128 + signal
    }
}
