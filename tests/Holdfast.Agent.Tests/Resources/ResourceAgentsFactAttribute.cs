namespace Holdfast.Agent.Tests.Resources;

/// <summary>A test that reads the metadata of a real OCF agent.</summary>
internal sealed class ResourceAgentsFactAttribute : FactAttribute
{
    public ResourceAgentsFactAttribute() =>
        Skip = File.Exists("/usr/lib/ocf/resource.d/heartbeat/IPaddr2")
            ? null
            : "Needs the Debian package resource-agents.";
}
