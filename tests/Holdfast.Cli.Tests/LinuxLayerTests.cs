using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text;

namespace Holdfast.Cli.Tests;

/// <summary>Only Holdfast.Linux and the standalone leash use the operating system directly.</summary>
[Tier(Tier.Quick), Area(Area.Management)]
public sealed class LinuxLayerTests
{
    private const string Layer = "Holdfast.Linux";

    [Fact]
    public void Only_the_layer_imports_libc() =>
        Assert.Equal(
            [Layer],
            AssembliesWith(metadata =>
                metadata
                    .MethodDefinitions.Select(method => metadata.GetMethodDefinition(method).GetImport().Module)
                    .Any(module =>
                        !module.IsNil
                        && metadata.GetString(metadata.GetModuleReference(module).Name).Split('.')[0] is "libc" or "c"
                    )
            )
        );

    [Theory]
    [InlineData("System.Diagnostics.Process")]
    [InlineData("CliWrap")]
    public void Only_the_layer_starts_processes(string library) =>
        Assert.Equal(
            [Layer],
            AssembliesWith(metadata =>
                metadata.AssemblyReferences.Any(reference =>
                    metadata.GetString(metadata.GetAssemblyReference(reference).Name) == library
                )
            )
        );

    [Fact]
    public void Only_the_layer_reads_the_mount_table() => Assert.Equal([Layer], AssembliesWithText("/mountinfo"));

    [Theory]
    [InlineData("/etc/passwd")]
    [InlineData("/etc/group")]
    [InlineData("/proc/mounts")]
    [InlineData("/proc/self/mounts")]
    public void Nothing_bypasses_NSS_or_the_mount_table(string file) => Assert.Empty(AssembliesWithText(file));

    private static string[] AssembliesWithText(string text) =>
        AssembliesWhere(path => File.ReadAllBytes(path).AsSpan().IndexOf(Encoding.Unicode.GetBytes(text)) >= 0);

    private static string[] AssembliesWith(Func<MetadataReader, bool> predicate) =>
        AssembliesWhere(path =>
        {
            using var image = new PEReader(File.OpenRead(path));
            return predicate(image.GetMetadataReader());
        });

    private static string[] AssembliesWhere(Func<string, bool> predicate) =>
        [
            .. Directory
                .GetDirectories(Path.Combine(Repository.Root, "src"), "Holdfast*")
                .Select(project => Path.GetFileName(project))
                .Where(name => name != "Holdfast.Leash")
                .Where(name =>
                    predicate(
                        Path.Combine(AppContext.BaseDirectory, name == "Holdfast" ? "holdfast.dll" : $"{name}.dll")
                    )
                ),
        ];
}
