namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>The content of each device, as a list of writes.</summary>
internal sealed class FakeDisks
{
    private const string Restored = "snapshot";

    private readonly Dictionary<string, List<string>> _content = [];
    private readonly List<string> _acknowledged = [Restored];

    public bool IsRestored(string device) => _content.ContainsKey(device);

    public void Restore(string device) => _content[device] = [Restored];

    public void Erase(string device) => _content.Remove(device);

    public List<string> Copy(string device) => [.. _content[device]];

    public void Replace(string device, List<string> content) => _content[device] = content;

    /// <summary>Makes both devices names of the source's data, as a finished mirror does.</summary>
    public void Link(string source, string target) => _content[target] = _content[source];

    /// <summary>Adds a service's write. Writes to a damaged disk do not count, because a recovery gives them up.</summary>
    public void Write(string device)
    {
        if (!_content.TryGetValue(device, out var content))
            return;
        _acknowledged.Add($"write {_acknowledged.Count}");
        content.Add(_acknowledged[^1]);
    }

    /// <summary>Asserts that a device has the snapshot and every write since the first restore.</summary>
    public void AssertCurrent(string device)
    {
        Assert.True(IsRestored(device), $"{device} has damaged or outdated data.");
        Assert.Equal(_acknowledged, _content[device]);
    }
}
