namespace Holdfast.Leash.Tests;

/// <summary>The test build of the leash: the shipped code behind an entry point that can inject a fault.</summary>
internal static class TestBuild
{
    public static int Main(string[] arguments) =>
        Program.Execute(arguments, Environment.GetEnvironmentVariable("HOLDFAST_LEASH_FAULT") == "ignore-deadline");
}
