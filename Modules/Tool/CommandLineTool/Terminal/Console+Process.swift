// SPDX-License-Identifier: Apache-2.0

import Foundation

extension Console {
    /// The streams of this process.
    static func ofProcess() -> Console {
        Console { stream, bytes in try writeAll(bytes, to: stream == .output ? STDOUT_FILENO : STDERR_FILENO) }
    }

    private static func writeAll(_ bytes: [UInt8], to descriptor: Int32) throws {
        var rest = bytes[...]
        while !rest.isEmpty {
            let written = rest.withUnsafeBytes { Foundation.write(descriptor, $0.baseAddress, $0.count) }
            if written >= 0 {
                rest = rest.dropFirst(written)
            } else if errno == EPIPE {
                throw OutputClosed()
            } else if errno == EAGAIN {
                var waiting = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                poll(&waiting, 1, -1)
            } else if errno != EINTR {
                throw Failure("the output cannot be written: \(systemText(errno))")
            }
        }
    }
}

/// What the system says about an error number.
func systemText(_ number: Int32) -> String { String(cString: strerror(number)) }
