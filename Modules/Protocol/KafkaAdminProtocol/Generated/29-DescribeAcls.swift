// SPDX-License-Identifier: Apache-2.0
// Made by protocol-generator from KafkaProtocol/Tables/29-DescribeAcls.kafka: change that, not this.

public import KafkaProtocol
public import Primitives

/// DescribeAcls request (API 29), versions 1-3.
public struct DescribeAclsRequest: ProtocolRequest {
    public typealias Response = DescribeAclsResponse
    public static var apiKey: APIKey { .describeAcls }
    public static var validVersions: ClosedRange<Int16> { 1...3 }

    public var resourceTypeFilter: Int8 = 0
    public var resourceNameFilter: String? = ""
    public var patternTypeFilter: Int8 = 3
    public var principalFilter: String? = ""
    public var hostFilter: String? = ""
    public var operation: Int8 = 0
    public var permissionType: Int8 = 0

    public init() {}

    public init(decoding reader: inout ByteReader, version: Int16) throws(DecodeError) {
        try reader.checkVersion(version, in: Self.validVersions)
        let flexible = version >= 2
        resourceTypeFilter = try reader.readInt8()
        resourceNameFilter = try reader.readNullableString(flexible: flexible)
        patternTypeFilter = try reader.readInt8()
        principalFilter = try reader.readNullableString(flexible: flexible)
        hostFilter = try reader.readNullableString(flexible: flexible)
        operation = try reader.readInt8()
        permissionType = try reader.readInt8()
        if flexible { try reader.skipTaggedFields() }
    }

    public func encode(into writer: inout ByteWriter, version: Int16) {
        requireVersion(version, in: Self.validVersions)
        let flexible = version >= 2
        writer.writeInt8(resourceTypeFilter)
        writer.writeNullableString(resourceNameFilter, flexible: flexible)
        writer.writeInt8(patternTypeFilter)
        writer.writeNullableString(principalFilter, flexible: flexible)
        writer.writeNullableString(hostFilter, flexible: flexible)
        writer.writeInt8(operation)
        writer.writeInt8(permissionType)
        if flexible { writer.writeUInt8(0) }
    }

    public func refusal(_ code: ErrorCode, version: Int16) -> DescribeAclsResponse {
        var response = Response()
        response.errorCode = code.rawValue
        response.errorMessage = nil
        return response
    }
}

/// DescribeAcls response (API 29), versions 1-3.
public struct DescribeAclsResponse: ProtocolResponse, ThrottledResponse {
    public static var apiKey: APIKey { .describeAcls }
    public static var validVersions: ClosedRange<Int16> { 1...3 }

    public var throttleTimeMs: Int32 = 0
    public var errorCode: Int16 = 0
    public var errorMessage: String? = ""
    public var resources: [DescribeAclsResource] = []

    public init() {}

    public init(decoding reader: inout ByteReader, version: Int16) throws(DecodeError) {
        try reader.checkVersion(version, in: Self.validVersions)
        let flexible = version >= 2
        throttleTimeMs = try reader.readInt32()
        errorCode = try reader.readInt16()
        errorMessage = try reader.readNullableString(flexible: flexible)
        resources = try reader.readArray(flexible: flexible, elementByteCountMin: flexible ? 5 : 8, version: version)
        if flexible { try reader.skipTaggedFields() }
    }

    public func encode(into writer: inout ByteWriter, version: Int16) {
        requireVersion(version, in: Self.validVersions)
        let flexible = version >= 2
        writer.writeInt32(throttleTimeMs)
        writer.writeInt16(errorCode)
        writer.writeNullableText(errorMessage, flexible: flexible)
        writer.writeArray(resources, flexible: flexible, version: version)
        if flexible { writer.writeUInt8(0) }
    }

    public var firstErrorCode: Int16 { errorCode }

    public mutating func add(_ other: Self) {}

    public struct DescribeAclsResource: WireStructure {
        public var resourceType: Int8 = 0
        public var resourceName: String = ""
        public var patternType: Int8 = 3
        public var acls: [AclDescription] = []

        public init() {}

        package init(decoding reader: inout ByteReader, version: Int16) throws(DecodeError) {
            let flexible = version >= 2
            resourceType = try reader.readInt8()
            resourceName = try reader.readString(flexible: flexible)
            patternType = try reader.readInt8()
            acls = try reader.readArray(flexible: flexible, elementByteCountMin: flexible ? 5 : 6, version: version)
            if flexible { try reader.skipTaggedFields() }
        }

        package func encode(into writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 2
            writer.writeInt8(resourceType)
            writer.writeString(resourceName, flexible: flexible)
            writer.writeInt8(patternType)
            writer.writeArray(acls, flexible: flexible, version: version)
            if flexible { writer.writeUInt8(0) }
        }
    }

    public struct AclDescription: WireStructure {
        public var principal: String = ""
        public var host: String = ""
        public var operation: Int8 = 0
        public var permissionType: Int8 = 0
        /// In versions from 2, as a tagged field.
        public var expiresAtMs: Int64 = -1
        /// In versions from 2, as a tagged field.
        public var leavesDeny: Bool = false

        public init() {}

        package init(decoding reader: inout ByteReader, version: Int16) throws(DecodeError) {
            let flexible = version >= 2
            principal = try reader.readString(flexible: flexible)
            host = try reader.readString(flexible: flexible)
            operation = try reader.readInt8()
            permissionType = try reader.readInt8()
            if flexible {
                for _ in 0..<(try reader.readTaggedFieldCount()) {
                    let tagged = try reader.readTag()
                    switch tagged.tag {
                    case 10000 where version >= 2: expiresAtMs = try reader.readInt64()
                    case 10001 where version >= 2: leavesDeny = try reader.readBool()
                    default: try reader.skip(tagged.end - reader.position)
                    }
                    try reader.checkTagEnd(tagged.end)
                }
            }
        }

        package func encode(into writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 2
            writer.writeString(principal, flexible: flexible)
            writer.writeString(host, flexible: flexible)
            writer.writeInt8(operation)
            writer.writeInt8(permissionType)
            if flexible {
                var tagCount: UInt32 = 0
                if version >= 2, expiresAtMs != -1 { tagCount += 1 }
                if version >= 2, leavesDeny { tagCount += 1 }
                writer.writeUnsignedVarint32(tagCount)
                if version >= 2, expiresAtMs != -1 {
                    var tagValue = ByteWriter()
                    tagValue.writeInt64(expiresAtMs)
                    writer.writeTagged(10000, tagValue)
                }
                if version >= 2, leavesDeny {
                    var tagValue = ByteWriter()
                    tagValue.writeBool(leavesDeny)
                    writer.writeTagged(10001, tagValue)
                }
            }
        }
    }
}
