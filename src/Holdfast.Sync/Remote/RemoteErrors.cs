using Google.Protobuf;
using Grpc.Core;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Remote;

/// <summary>The errors of a connection, and how an endpoint's errors travel.</summary>
public static class RemoteErrors
{
    public const string ConnectionLostCode = "sync.connection-lost";

    private const string Trailer = "holdfast-error-bin";

    /// <summary>Whether the other machine was not reached, so that a later attempt may succeed.</summary>
    public static bool IsTransient(HoldfastException error) => error.Code is ConnectionLostCode or "sync.ssh-failed";

    internal static HoldfastException ConnectionLost(string peer, string cause) =>
        new(
            ErrorKind.Unavailable,
            ConnectionLostCode,
            $"The connection to {peer} was lost: {cause}.",
            "Check the network and that machine. The next attempt resumes where this one stopped."
        );

    internal static RpcException Encode(Exception exception)
    {
        var error = exception switch
        {
            HoldfastException known => known,
            InvalidProtocolBufferException => SyncErrors.InvalidData("a message is malformed"),
            _ => new HoldfastException(
                ErrorKind.Unavailable,
                "sync.remote-failed",
                $"The remote endpoint failed: {exception.GetType().Name}: {exception.Message}",
                "Run the sync again. If the error persists, please report it."
            ),
        };
        var wire = new Wire.Error
        {
            Kind = (int)error.Kind,
            Code = error.Code,
            Message = WireLimits.Shorten(error.Message),
        };
        if (error.Hint is { } hint)
            wire.Hint = WireLimits.Shorten(hint);
        return new(new(StatusCode.Aborted, error.Code), new Metadata { { Trailer, wire.ToByteArray() } });
    }

    /// <summary>The error that the endpoint sent, or null if the call failed in transport.</summary>
    internal static HoldfastException? Decode(RpcException exception)
    {
        if (exception.Trailers.GetValueBytes(Trailer) is not { } bytes)
            return null;
        try
        {
            var wire = Wire.Error.Parser.ParseFrom(bytes);
            return new(
                WireLimits.Defined((ErrorKind)wire.Kind),
                WireLimits.Code(wire.Code),
                wire.Message,
                wire.HasHint ? wire.Hint : null
            );
        }
        catch (InvalidProtocolBufferException)
        {
            return SyncErrors.InvalidData("an error message is malformed");
        }
    }
}
