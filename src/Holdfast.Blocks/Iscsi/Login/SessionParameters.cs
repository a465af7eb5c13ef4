using System.Globalization;
using Holdfast.Blocks.Iscsi.Pdus;

namespace Holdfast.Blocks.Iscsi.Login;

/// <summary>The operational keys of a session (RFC 7143, 13), starting from their defaults.</summary>
internal sealed class SessionParameters
{
    private const string Reject = "Reject";
    private const int MaxFirstBurstBytes = 64 * 1024;
    private const int MaxBurstLimit = 1024 * 1024;

    public bool HeaderDigest { get; private set; }

    public bool DataDigest { get; private set; }

    /// <summary>Gets the initiator's MaxRecvDataSegmentLength.</summary>
    public int MaxSendBytes { get; private set; } = PduReader.LoginDataBytes;

    public int MaxBurstBytes { get; private set; } = 256 * 1024;

    public int FirstBurstBytes { get; private set; } = MaxFirstBurstBytes;

    /// <summary>Applies an offer and returns the answer; null for a declaration, which has none.</summary>
    public string? Negotiate(string key, string offer)
    {
        switch (key)
        {
            case "HeaderDigest":
                HeaderDigest = ChooseDigest(offer) == "CRC32C";
                return ChooseDigest(offer);
            case "DataDigest":
                DataDigest = ChooseDigest(offer) == "CRC32C";
                return ChooseDigest(offer);
            case "MaxRecvDataSegmentLength" when ParseLength(offer) is { } length:
                MaxSendBytes = length;
                return null;
            case "MaxBurstLength" when ParseLength(offer) is { } length:
                MaxBurstBytes = Math.Min(length, MaxBurstLimit);
                return MaxBurstBytes.ToString(CultureInfo.InvariantCulture);
            case "FirstBurstLength" when ParseLength(offer) is { } length:
                FirstBurstBytes = Math.Min(length, MaxFirstBurstBytes);
                return FirstBurstBytes.ToString(CultureInfo.InvariantCulture);
            default:
                return FixedAnswer(key, offer);
        }
    }

    private static string FixedAnswer(string key, string offer) =>
        key switch
        {
            "MaxRecvDataSegmentLength" or "MaxBurstLength" or "FirstBurstLength" => Reject,
            "ImmediateData" => offer is "Yes" or "No" ? offer : Reject,
            "InitialR2T" or "DataPDUInOrder" or "DataSequenceInOrder" => "Yes",
            "IFMarker" or "OFMarker" or "RDMAExtensions" => "No",
            "MaxConnections" or "MaxOutstandingR2T" or "iSCSIProtocolLevel" => "1",
            "ErrorRecoveryLevel" or "DefaultTime2Retain" => "0",
            "DefaultTime2Wait" => TextKeys.ParseNumber(offer) is >= 0 and <= 3600 ? offer : Reject,
            "TaskReporting" => TextKeys.Choose(offer, "RFC3720") ?? Reject,
            _ => "NotUnderstood",
        };

    private static string ChooseDigest(string offer) => TextKeys.Choose(offer, "CRC32C", "None") ?? Reject;

    private static int? ParseLength(string offer) =>
        TextKeys.ParseNumber(offer) is >= 512 and < 1 << 24 and var length ? length : null;
}
