namespace Holdfast.Blocks.Iscsi.Pdus;

/// <summary>Ends one connection. The message completes "The connection was closed because".</summary>
internal sealed class IscsiProtocolException(string message) : Exception(message);
