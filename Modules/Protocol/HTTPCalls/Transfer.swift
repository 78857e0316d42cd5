// SPDX-License-Identifier: Apache-2.0

internal import CCurl
internal import Primitives
internal import Synchronization
internal import Transport

/// One request and its answer, in any of libcurl's protocols: an easy handle with Myelin's limits.
@safe final class Transfer: @unchecked Sendable {
    // Proof of @unchecked: the caller sets the options and then hands the transfer to `TransferLoop`, whose thread is
    // from then on the only one that uses anything but `isCancelled`, until it hands the transfer back.

    struct Answer: Sendable {
        var status = 0
        /// Without the white space at their ends.
        var headerLines: [String] = []
        var body = SharedBytes.empty
    }

    /// The same bound that Myelin's own listeners have for a request's headers.
    private static let headerByteCountMax = 80 << 10
    /// The bytes of one system call: enough to make calls rare, and few enough to stay in the processor's cache.
    private static let bufferByteCountMax = 256 << 10

    /// libcurl is initialized at the first transfer, so that a process that makes none does not pay for it.
    private static let isInitialized = curl_global_init(Int(CURL_GLOBAL_SSL)) == CURLE_OK

    let handle: UnsafeMutableRawPointer
    let server: NetworkAddress
    let isCancelled = Atomic(false)
    /// If not, a transfer has succeeded once its final status has arrived.
    var needsBody = true
    /// Whether libcurl may send the request again after a reused connection was closed without an answer.
    var mayResend = true
    /// The longest waits for the server's next line, before and after the end of the upload.
    var replyMilliseconds: (beforeUpload: Int64, afterUpload: Int64)?
    /// Gets the body in place of the answer, if the status is 200.
    var sink: (@Sendable ([UInt8]) throws -> Void)?
    /// What the handle's TLS options point at.
    var tlsFiles: TLSFiles?
    private let milliseconds: Int64
    private let bodyByteCountMax: Int
    private let allows: (@Sendable (_ address: String) -> Bool)?

    // What `handle` points at.
    private let callbacks = UnsafeMutablePointer<myelin_curl_callbacks>.allocate(capacity: 1)
    private let errorText = UnsafeMutablePointer<CChar>.allocate(capacity: Int(CURL_ERROR_SIZE))
    private var lists: [UnsafeMutablePointer<curl_slist>?] = unsafe []

    private(set) var upload = Upload([])
    private let download = Download()
    private(set) var answer = Answer()
    /// When the server last sent a line, or got a part of the upload.
    private var activeAt = ContinuousClock.now
    private var headerByteCount = 0
    /// Whether `allows` has accepted one of the addresses that libcurl has tried; nil before the first.
    private var hasAllowedAddress: Bool?
    private var isConnected = false
    /// Why a callback has stopped the transfer.
    private var fault: HTTPClientFault?
    private var sinkError: (any Error)?

    init(
        to server: NetworkAddress, milliseconds: Int64, bodyByteCountMax: Int,
        allows: (@Sendable (_ address: String) -> Bool)?
    ) {
        guard Self.isInitialized, let handle = unsafe curl_easy_init() else {
            preconditionFailure("libcurl has no memory")
        }
        unsafe self.handle = handle
        (self.server, self.milliseconds, self.bodyByteCountMax) = (server, milliseconds, bodyByteCountMax)
        self.allows = allows
        unsafe errorText.initialize(to: 0)
        unsafe expect(myelin_curl_set_pointer(handle, CURLOPT_ERRORBUFFER, errorText))
        set(CURLOPT_NOSIGNAL, 1)
        // To libcurl, 0 means no limit.
        set(CURLOPT_TIMEOUT_MS, Int(min(max(milliseconds, 1), Int64(Int32.max))))
        // Otherwise, ending a transfer waits for its name lookup, and with it all other transfers.
        set(CURLOPT_QUICK_EXIT, 1)
        // A proxy resolves the name itself, so `allows` could not check it; and it has another loopback interface.
        let isLoopback = NetworkAddress(host: server.host.lowercased(), port: server.port).isLoopback
        if allows != nil || isLoopback { set(CURLOPT_PROXY, "") }
        setCallbacks()
    }

    deinit {
        unsafe curl_easy_cleanup(handle)
        for index in unsafe lists.indices { unsafe curl_slist_free_all(lists[index]) }
        unsafe callbacks.deallocate()
        unsafe errorText.deallocate()
    }

    // MARK: Options

    func set(_ option: CURLoption, _ number: Int) { unsafe expect(myelin_curl_set_number(handle, option, number)) }

    /// - Parameter text: nil removes libcurl's default.
    func set(_ option: CURLoption, _ text: String?) {
        guard let text else { return unsafe expect(myelin_curl_set_pointer(handle, option, nil)) }
        unsafe expect(myelin_curl_set_pointer(handle, option, text))
    }

    func set(_ option: CURLoption, _ lines: [String]) {
        var list: UnsafeMutablePointer<curl_slist>?
        for line in lines { unsafe list = curl_slist_append(list, line) }
        unsafe lists.append(list)
        unsafe expect(myelin_curl_set_pointer(handle, option, list))
    }

    func setBlob(_ option: CURLoption, _ text: String) {
        unsafe text.withCString { bytes in
            var blob = unsafe curl_blob(
                data: UnsafeMutableRawPointer(mutating: bytes), len: text.utf8.count, flags: UInt32(CURL_BLOB_COPY))
            unsafe expect(myelin_curl_set_pointer(handle, option, &blob))
        }
    }

    func setBody(_ body: [UInt8]) {
        set(CURLOPT_POSTFIELDSIZE, body.count)
        // An empty array may be passed as null, and libcurl would then read the body from standard input.
        unsafe expect(myelin_curl_set_pointer(handle, CURLOPT_COPYPOSTFIELDS, body.isEmpty ? [0] : body))
    }

    func setUpload(_ parts: [SharedBytes]) {
        set(CURLOPT_UPLOAD, 1)
        upload = Upload(parts)
    }

    func expectBody(ofByteCount count: Int) {
        download.expectedCount = count
        set(CURLOPT_BUFFERSIZE, min(count, Self.bufferByteCountMax))
    }

    func announceUpload(ofByteCount count: Int) {
        set(CURLOPT_INFILESIZE_LARGE, count)
        set(CURLOPT_UPLOAD_BUFFERSIZE, min(count, Self.bufferByteCountMax))
    }

    private func expect(_ code: CURLcode) {
        precondition(code == CURLE_OK, "libcurl refuses an option with code \(code.rawValue)")
    }

    // MARK: Callbacks

    private func setCallbacks() {
        unsafe callbacks.initialize(
            to: myelin_curl_callbacks(
                owner: Unmanaged.passUnretained(self).toOpaque(),
                may_connect: { unsafe Transfer.at($0).mayConnect(to: String(cString: $1)) },
                may_send: { unsafe Transfer.at($0).maySend(to: String(cString: $1)) },
                take_header: { unsafe Transfer.at($0).take(header: UnsafeRawBufferPointer(start: $1, count: $2)) },
                take_body: { unsafe Transfer.at($0).take(body: UnsafeRawBufferPointer(start: $1, count: $2)) },
                give_upload: { unsafe Transfer.at($0).give(UnsafeMutableRawBufferPointer(start: $1, count: $2)) },
                rewind_upload: { unsafe Transfer.at($0).upload.rewind() },
                may_continue: { unsafe Transfer.at($0).mayContinue() }))
        unsafe expect(myelin_curl_set_callbacks(handle, callbacks))
    }

    /// The transfer behind the `owner` of its callbacks. Proof: libcurl uses it only while `TransferLoop` holds it.
    static func at(_ owner: UnsafeMutableRawPointer) -> Transfer {
        unsafe Unmanaged.fromOpaque(owner).takeUnretainedValue()
    }

    private func mayConnect(to address: String) -> Bool {
        let isAllowed = allows?(address) ?? true
        hasAllowedAddress = isAllowed || hasAllowedAddress == true
        return isAllowed
    }

    /// Checks the address again, because another client with other rules may have opened the connection.
    private func maySend(to address: String) -> Bool {
        if isConnected, !mayResend { fault = .cutShort }
        isConnected = true
        if allows?(address) == false { fault = .forbiddenAddress }
        return fault == nil
    }

    private func mayContinue() -> Bool {
        guard let limits = replyMilliseconds else { return true }
        let limit = upload.isComplete ? limits.afterUpload : limits.beforeUpload
        if activeAt + .milliseconds(limit) < .now { fault = fault ?? .tooSlow(milliseconds: limit) }
        // libcurl blocks the thread while it waits for the reply to a mail, so `TransferLoop` cannot cancel it then.
        return fault == nil && !isCancelled.load(ordering: .acquiring)
    }

    private func give(_ buffer: UnsafeMutableRawBufferPointer) -> Int {
        activeAt = .now
        return unsafe upload.fill(buffer)
    }

    private func take(header line: UnsafeRawBufferPointer) -> Bool {
        activeAt = .now
        headerByteCount += line.count
        guard headerByteCount <= Self.headerByteCountMax else {
            fault = .tooLarge(byteCountMax: Self.headerByteCountMax)
            return false
        }
        var text = unsafe String(decoding: line, as: UTF8.self)
        while text.last?.isWhitespace == true { text.removeLast() }
        answer.headerLines.append(text)
        return true
    }

    private func take(body part: UnsafeRawBufferPointer) -> Bool {
        if let sink, unsafe myelin_curl_get_number(handle, CURLINFO_RESPONSE_CODE) == 200 {
            do { try sink(unsafe Array(part)) } catch { sinkError = error }
            return sinkError == nil
        }
        guard download.count + part.count <= bodyByteCountMax else {
            fault = .tooLarge(byteCountMax: bodyByteCountMax)
            return false
        }
        unsafe download.append(part)
        return true
    }

    // MARK: The end

    /// The answer of a transfer that libcurl has ended with `code`.
    func answer(after code: CURLcode) throws -> Answer {
        answer.status = unsafe myelin_curl_get_number(handle, CURLINFO_RESPONSE_CODE)
        answer.body = download.finish()
        if !needsBody, answer.status >= 200 { return answer }
        if let fault { throw fault }
        if let sinkError { throw sinkError }
        let text = unsafe String(cString: errorText.pointee == 0 ? curl_easy_strerror(code) : UnsafePointer(errorText))
        if let fault = tlsFault(code, text) { throw fault }
        switch code {
        case CURLE_OK: return answer
        case CURLE_ABORTED_BY_CALLBACK: throw CancellationError()
        case CURLE_COULDNT_CONNECT where hasAllowedAddress == false: throw HTTPClientFault.forbiddenAddress
        case CURLE_OPERATION_TIMEDOUT where isConnected: throw HTTPClientFault.tooSlow(milliseconds: milliseconds)
        case CURLE_GOT_NOTHING, CURLE_PARTIAL_FILE: throw HTTPClientFault.cutShort
        default: throw ConnectFault(server: server, reason: text, wasSent: isConnected)
        }
    }
}
