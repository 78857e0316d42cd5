// SPDX-License-Identifier: Apache-2.0

import CShims
import Foundation
import NodeRuntime

/// Lets malloc keep freed memory while the process is busy, and returns it to the system once the process is idle, and
/// otherwise every minute.
///
/// Buffers come and go by the thousand, and fresh memory has to be zeroed page by page. But the memory of a short peak,
/// from two hundred producers say, must not stay forever, or a container would eventually reach its limit.
enum FreedMemory {
    private static let interval = Duration.seconds(1)
    /// A tenth of one processor: a process that uses less is quiet.
    private static let quietTicksMax = CLOCKS_PER_SEC / 10
    /// After this many quiet intervals the start is over.
    private static let startedQuietCount = 10
    /// A process that is never quiet returns its freed memory after this many intervals.
    private static let keptIntervalCountMax = 60

    /// The parameters of mallopt(3), which Glibc's module lacks.
    private enum Option: Int32 {
        case trimThreshold = -1
        case arenaCountMax = -8

        func set(to value: Int) {
            let mallopt = unsafeBitCast(dlsym(nil, "mallopt"), to: (@convention(c) (Int32, Int32) -> Int32)?.self)
            _ = mallopt?(rawValue, Int32(value))
        }
    }

    /// Call this before the process starts its threads.
    static func keep() {
        myelin_keep_freed_memory()
        // Tasks move between threads, so in time every arena has seen the largest job, and keeps its memory. By
        // default there are eight arenas for each processor.
        Option.arenaCountMax.set(to: ProcessInfo.processInfo.activeProcessorCount + 2)
    }

    /// Returns freed memory on that schedule, or on request, until the task is cancelled.
    static func returnRegularly() async {
        MemoryRelease.onRequest { returnNow() }
        // The start has left freed memory too.
        var hasWorked = true
        var (ticks, quietCount, keptCount) = (clock(), 0, 0)
        while (try? await Task.sleep(for: interval)) != nil {
            let isQuiet = clock() - ticks < quietTicksMax
            keptCount += 1
            if (isQuiet && hasWorked) || keptCount == keptIntervalCountMax {
                returnNow()
                keptCount = 0
            } else {
                myelin_keep_freed_memory()
            }
            if isQuiet {
                quietCount += 1
                if quietCount == startedQuietCount { StartupCode.unmap() }
            }
            hasWorked = !isQuiet
            ticks = clock()
        }
    }

    /// Blocks the threads that allocate meanwhile.
    ///
    /// malloc_trim(3) leaves the free end of each thread's heap alone. glibc cuts that off only when a block of at
    /// least 64 KiB is freed there, and only above the threshold. So the threshold stays zero until the next interval.
    private static func returnNow() {
        Option.trimThreshold.set(to: 0)
        // This module is not optimized, so the compiler keeps the pair.
        free(malloc(128 << 10))
        myelin_return_freed_memory()
    }
}
