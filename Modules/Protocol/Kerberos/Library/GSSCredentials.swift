// SPDX-License-Identifier: Apache-2.0

internal import CKerberos
internal import ClusterSecurity
internal import Glibc

/// Owns credentials of the library. Acquiring them blocks, because it reads files and may ask DNS or the KDC.
@safe final class GSSCredentials {
    private(set) var handle: gss_cred_id_t?

    /// A server's. The library opens both files again for each ticket.
    init(accepting name: GSSName, keytabPath: String, replayCachePath: String) throws(KerberosFault) {
        let keytab = try Self.keytabName(keytabPath)
        try KerberosFault.check {
            unsafe myelin_gss_acquire_acceptor(&$0, name.handle, keytab, "file2:\(replayCachePath)", &handle)
        }
    }

    /// A client's.
    ///
    /// - Parameters:
    ///   - name: Nil for the principal of the cache, or the first of the keytab.
    ///   - cache: Nil for the user's default cache.
    init(initiating name: GSSName?, keytabPath: String?, cache: String?) throws(KerberosFault) {
        let keytab = try keytabPath.map(Self.keytabName)
        do throws(KerberosFault) {
            try KerberosFault.check { unsafe myelin_gss_acquire_initiator(&$0, name?.handle, keytab, cache, &handle) }
        } catch {
            // For a principal that the keytab lacks, the library blames the cache. Its server's side names the cause.
            if let name, let keytab {
                try KerberosFault.check {
                    unsafe myelin_gss_acquire_acceptor(&$0, name.handle, keytab, "none:", &handle)
                }
            }
            throw error
        }
    }

    deinit {
        var minor: OM_uint32 = 0
        unsafe gss_release_cred(&minor, &handle)
    }

    /// The library would wait forever for a pipe, and it reports a file that it may not read as an empty one.
    @discardableResult
    static func keytabName(_ path: String) throws(KerberosFault) -> String {
        let file = unsafe open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
        guard file >= 0 else {
            let cause = unsafe String(cString: strerror(errno))
            throw KerberosFault(.kerberosUnavailable, "the keytab \(path) cannot be read: \(cause)")
        }
        defer { close(file) }
        var (facts, tag) = (stat(), UInt8(0))
        // Every keytab begins with this byte.
        guard unsafe fstat(file, &facts) == 0, facts.st_mode & S_IFMT == S_IFREG, unsafe read(file, &tag, 1) == 1,
            tag == 5
        else { throw KerberosFault(.kerberosUnavailable, "\(path) is not a keytab") }
        return "FILE:\(path)"
    }
}
