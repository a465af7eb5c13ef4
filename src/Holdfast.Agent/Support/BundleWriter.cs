using System.Formats.Tar;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Agent.LogQueries;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts;
using Holdfast.Contracts.Logs;
using Holdfast.Hosting;

namespace Holdfast.Agent.Support;

/// <summary>Masks and writes the files of a support bundle, and lists them in its manifest.</summary>
internal sealed class BundleWriter(
    TarWriter archive,
    LogMask mask,
    DateTimeOffset now,
    CancellationToken cancellationToken
)
{
    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly List<string> _files = [];
    private readonly List<string> _missing = [];
    private readonly List<string> _truncated = [];

    public void AddMissing(string file, string reason) => _missing.Add($"{file}: {reason}");

    public Task AddTextAsync(string file, string text) => WriteAsync(file, SecretText.Mask(mask.ReplaceValues(text)));

    public Task AddAsync<T>(string file, T document) =>
        AddJsonAsync(file, JsonSerializer.Serialize(document, ContractJson.Of<T>()));

    public Task AddJsonAsync(string file, string json) =>
        WriteAsync(file, MaskSentences(JsonNode.Parse(MaskingStream.MaskLine(json)))!.ToJsonString(Readable) + "\n");

    /// <summary>Adds a log that its node has masked, and returns its length.</summary>
    public async Task<int> AddLogAsync(string file, LogExcerpt log)
    {
        foreach (var gap in log.Missing)
            AddMissing(file, gap.Reason);
        if (log.Truncated)
            _truncated.Add(file);
        var text = string.Concat(log.Lines.Select(line => $"{line}\n"));
        if (text.Length > 0)
            await WriteAsync(file, text);
        return text.Length;
    }

    public Task FinishAsync(string node) =>
        AddAsync(SupportManifest.FileName, new SupportManifest(Format: 1, now, node, _files, _missing, _truncated));

    /// <summary>Earlier releases stored unmasked output in reasons and events. Single words are names and states.</summary>
    private JsonNode? MaskSentences(JsonNode? node) =>
        node switch
        {
            JsonObject fields => new JsonObject(
                fields.Select(one => KeyValuePair.Create(one.Key, MaskSentences(one.Value)))
            ),
            JsonArray items => new JsonArray([.. items.Select(MaskSentences)]),
            JsonValue value
                when value.TryGetValue<string>(out var text) && text.Contains(' ', StringComparison.Ordinal) =>
                mask.ReplaceValues(text),
            _ => node?.DeepClone(),
        };

    private async Task WriteAsync(string file, string text)
    {
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
        var entry = new PaxTarEntry(TarEntryType.RegularFile, SupportManifest.Directory + file)
        {
            DataStream = content,
            ModificationTime = now,
            Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        await archive.WriteEntryAsync(entry, cancellationToken);
        _files.Add(file);
    }
}
