using System.Text.Json;

namespace Holdfast.Linux.Qemu;

/// <summary>What qemu can give a guest on one host.</summary>
/// <param name="Models">The processor models that lack no feature there.</param>
/// <param name="Flags">The features that it has.</param>
public sealed record HostProcessor(IReadOnlyList<string> Models, IReadOnlyList<string> Flags)
{
    /// <summary>The QMP commands whose output <see cref="Parse"/> reads.</summary>
    public const string Query = """
        {"execute": "qmp_capabilities"}
        {"execute": "query-cpu-definitions", "id": "models"}
        {"execute": "query-cpu-model-expansion", "id": "flags", "arguments": {"type": "full", "model": {"name": "max"}}}
        {"execute": "quit"}

        """;

    /// <summary>Returns null unless both commands were answered.</summary>
    public static HostProcessor? Parse(string output)
    {
        List<string>? models = null;
        List<string>? flags = null;
        foreach (var line in output.Split('\n').Where(line => line.StartsWith("{\"return\"", StringComparison.Ordinal)))
        {
            using var document = JsonDocument.Parse(line);
            var answer = document.RootElement.GetProperty("return");
            var id = document.RootElement.TryGetProperty("id", out var given) ? given.GetString() : null;
            if (id == "models")
                models =
                [
                    .. from model in answer.EnumerateArray()
                    where model.TryGetProperty("unavailable-features", out var lacking) && lacking.GetArrayLength() == 0
                    select model.GetProperty("name").GetString()!,
                ];
            if (id == "flags")
                flags =
                [
                    .. from flag in answer.GetProperty("model").GetProperty("props").EnumerateObject()
                    where flag.Value.ValueKind == JsonValueKind.True
                    select flag.Name,
                ];
        }

        return models is null || flags is null ? null : new(models, flags);
    }
}
