using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Cluster.Access;
using Holdfast.Configuration.Secrets;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Hosting;

/// <summary>
/// A response body that masks secrets, so that no handler can forget to. It works by line: every response below
/// administrator is a JSON document, JSON lines or server-sent events.
/// </summary>
public sealed class MaskingStream(Stream inner) : Stream
{
    private readonly ArrayBufferWriter<byte> _line = new();

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Runs a handler, and masks its response if the caller is a viewer or an operator.</summary>
    public static async Task ServeAsync(HttpContext http, AccessLevel level, RequestDelegate handle)
    {
        if (level is AccessLevel.Admin or AccessLevel.None)
        {
            await handle(http);
            return;
        }

        var body = http.Response.Body;
        await using var masked = new MaskingStream(body);
        http.Response.Body = masked;
        try
        {
            await handle(http);
            await masked.WriteLineAsync(CancellationToken.None);
        }
        finally
        {
            http.Response.Body = body;
        }
    }

    /// <summary>Masks one line, which may have a prefix before its JSON, such as <c>data:</c>.</summary>
    public static string MaskLine(string line)
    {
        var start = line.AsSpan().IndexOfAny('{', '[');
        try
        {
            return start >= 0 && JsonNode.Parse(line[start..]) is { } json
                ? line[..start] + Mask(json, "")!.ToJsonString() + (line.EndsWith('\n') ? "\n" : "")
                : SecretText.Mask(line);
        }
        catch (JsonException)
        {
            return SecretText.Mask(line);
        }
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        while (buffer.Span.IndexOf((byte)'\n') + 1 is > 0 and var length)
        {
            _line.Write(buffer.Span[..length]);
            await WriteLineAsync(cancellationToken);
            buffer = buffer[length..];
        }

        _line.Write(buffer.Span);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override void Flush() => inner.Flush();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private async Task WriteLineAsync(CancellationToken cancellationToken)
    {
        if (_line.WrittenCount == 0)
            return;
        var line = MaskLine(Encoding.UTF8.GetString(_line.WrittenSpan));
        _line.Clear();
        await inner.WriteAsync(Encoding.UTF8.GetBytes(line), cancellationToken);
    }

    private static JsonNode? Mask(JsonNode? node, string field) =>
        node switch
        {
            JsonObject fields => new JsonObject(
                fields.Select(one => KeyValuePair.Create(one.Key, Mask(one.Value, one.Key)))
            ),
            JsonArray items when field == "command" && items.All(IsText) => new JsonArray([
                .. SecretText.MaskArguments([.. items.Select(item => (string)item!)]).Select(item => (JsonNode)item),
            ]),
            JsonArray items => new JsonArray([.. items.Select(item => Mask(item, field))]),
            _ when IsText(node) => field switch
            {
                "url" or "heartbeatUrl" => SecretText.MaskPath((string)node!),
                "name" or "path" => (string)node!, // Clients send file names back.
                _ when field.EndsWith("command", StringComparison.OrdinalIgnoreCase) => SecretText.MaskCommand(
                    (string)node!
                ),
                _ => SecretText.Mask((string)node!),
            },
            _ => node?.DeepClone(),
        };

    private static bool IsText(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String;
}
