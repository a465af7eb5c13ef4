using System.Reflection;
using Xunit.Sdk;

namespace Holdfast.Cli.Tests.Fleet;

/// <summary>Runs a test with a fleet client. The scripts need programs that <c>./test --area fleet</c> installs.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class ClientDataAttribute : DataAttribute
{
    public const string Restic = "/usr/local/lib/holdfast-tests/fleet/bin/restic";
    public const string PowerShell = "/usr/local/lib/holdfast-tests/fleet/bin/pwsh";

    public ClientDataAttribute(string client)
    {
        Client = client;
        if (client != "holdfast" && !(File.Exists(Restic) && File.Exists(PowerShell)))
            Skip = "Needs restic and powershell from conda-forge.";
    }

    public string Client { get; }

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) =>
        [
            [Client],
        ];
}
