using System.Collections.Concurrent;
using System.Xml;
using System.Xml.Linq;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Resources.OpenCluster;

/// <summary>What an agent says of itself (its <c>meta-data</c> action, OCF resource agent API 1.0).</summary>
/// <param name="Parameters">Its parameters by name.</param>
/// <param name="Actions">What each action takes, by name; of several monitors that of depth 0.</param>
internal sealed record OcfMetadata(IReadOnlyDictionary<string, OcfParameter> Parameters, IReadOnlyDictionary<string, OcfAction> Actions)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);
    private static readonly ConcurrentDictionary<string, (DateTime Written, OcfMetadata Metadata)> Known = new(StringComparer.Ordinal);

    /// <summary>How long an action may take by the agent's advice.</summary>
    public TimeSpan TimeoutOf(string action, TimeSpan otherwise) => Actions.TryGetValue(action, out var known) && known.Timeout > TimeSpan.Zero ? known.Timeout : otherwise;

    /// <summary>The last answer of <see cref="OfAsync"/> for this agent; null before there was one.</summary>
    public static OcfMetadata? Cached(OcfAgent agent) => Known.TryGetValue(agent.Path, out var known) ? known.Metadata : null;

    /// <summary>Asks the agent on this node, and remembers the answer until the agent is replaced. It only looks: <c>meta-data</c> has no effect.</summary>
    /// <returns>The answer, or what is wrong.</returns>
    public static async Task<(OcfMetadata? Metadata, string? Problem)> OfAsync(OcfAgent agent, TimeProvider time, CancellationToken cancellationToken)
    {
        if (!File.Exists(agent.Path)) return (null, $"there is no agent {agent.Path}; install the package that has it, such as resource-agents");
        var written = File.GetLastWriteTimeUtc(agent.Path);
        if (Known.TryGetValue(agent.Path, out var known) && known.Written == written) return (known.Metadata, null);

        var spec = new ProcessSpec(agent.Path, ["meta-data"]) { InheritEnvironment = false, Environment = OcfEnvironment.Common.ToDictionary(variable => variable.Key, string? (variable) => variable.Value) };
        try
        {
            var (exitCode, text, complaint) = await ProcessRunner.RunAsync(spec, new() { TimeLimit = Limit, Time = time }, cancellationToken);
            if (exitCode != 0) return (null, $"{agent.Path} returned no metadata (meta-data exited with {exitCode}: {ResourceFailure.LastLine(complaint)})");
            var metadata = Parse(text);
            Known[agent.Path] = (written, metadata);
            return (metadata, null);
        }
        catch (XmlException malformed)
        {
            return (null, $"the metadata of {agent.Path} is invalid: {malformed.Message.TrimEnd('.')}");
        }
        catch (System.ComponentModel.Win32Exception refused)
        {
            return (null, $"{agent.Path} cannot be run: {refused.Message.TrimEnd('.')}");
        }
        catch (TimeoutException)
        {
            return (null, $"{agent.Path} did not return its metadata within {Limit.TotalSeconds:0} s");
        }
    }

    /// <summary>Reads the XML.</summary>
    /// <exception cref="XmlException">It is none, or of something else.</exception>
    public static OcfMetadata Parse(string text)
    {
        // Agents print a reference to a DTD that is nowhere to be found.
        using var reader = XmlReader.Create(new StringReader(text.TrimStart()), new XmlReaderSettings { DtdProcessing = DtdProcessing.Ignore, XmlResolver = null });
        var root = XDocument.Load(reader).Root!;
        if (root.Name.LocalName != "resource-agent") throw new XmlException($"the root element is {root.Name.LocalName}, not resource-agent");
        var parameters = new Dictionary<string, OcfParameter>(StringComparer.Ordinal);
        foreach (var parameter in root.Descendants("parameter"))
        {
            if ((string?)parameter.Attribute("name") is not { Length: > 0 } name) continue;
            var content = parameter.Element("content");
            parameters[name] = new(name, Booleans.Parse((string?)parameter.Attribute("required")) is true, (string?)content?.Attribute("type") ?? "string", (string?)content?.Attribute("default"),
                string.Join(' ', ((string?)parameter.Element("shortdesc") ?? "").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)));
        }

        var actions = new Dictionary<string, OcfAction>(StringComparer.Ordinal);
        foreach (var action in root.Descendants("action"))
        {
            if ((string?)action.Attribute("name") is not { Length: > 0 } name || (actions.ContainsKey(name) && (string?)action.Attribute("depth") is not (null or "0"))) continue;
            actions[name] = new(Duration((string?)action.Attribute("timeout")), Duration((string?)action.Attribute("interval")));
        }

        return new(parameters, actions);
    }

    /// <summary>As Pacemaker writes them: <c>20</c>, <c>20s</c>, <c>500ms</c>, <c>2min</c>; a bare number is seconds.</summary>
    private static TimeSpan Duration(string? text) => Durations.TryParse(text ?? "", out var duration) || Durations.TryParse($"{text}s", out duration) ? duration : TimeSpan.Zero;
}

/// <summary>A parameter of an agent.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Required">Whether it must be given.</param>
/// <param name="Type"><c>string</c>, <c>integer</c>, <c>boolean</c>, or a word of the agent's own.</param>
/// <param name="Default">What it is when it is not given.</param>
/// <param name="Help">A few words.</param>
internal sealed record OcfParameter(string Name, bool Required, string Type, string? Default, string Help);

/// <summary>What an action takes.</summary>
/// <param name="Timeout">How long at most; zero when the agent does not say.</param>
/// <param name="Interval">How often; zero when the agent does not say.</param>
internal sealed record OcfAction(TimeSpan Timeout, TimeSpan Interval);
