using System.Runtime.InteropServices;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>A list of C strings that ends with a null pointer. Text is <see cref="ByteText"/>.</summary>
internal readonly unsafe struct NativeStrings : IDisposable
{
    public NativeStrings(IReadOnlyList<string> texts)
    {
        Pointer = (nint*)NativeMemory.AllocZeroed((nuint)texts.Count + 1, (nuint)sizeof(nint));
        for (var i = 0; i < texts.Count; i++)
        {
            var bytes = Encode(texts[i]);
            Pointer[i] = (nint)NativeMemory.Alloc((nuint)bytes.Length);
            Marshal.Copy(bytes, 0, Pointer[i], bytes.Length);
        }
    }

    private NativeStrings(nint* pointer) => Pointer = pointer;

    public nint* Pointer { get; }

    public static byte[] Encode(string text) => ByteText.Encode(text + '\0');

    public static string Decode(byte* text) =>
        ByteText.Decode(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(text));

    /// <summary>Copies a string that the library has allocated, and frees it.</summary>
    public static string Take(byte* text)
    {
        var result = Decode(text);
        NativeMemory.Free(text);
        return result;
    }

    /// <inheritdoc cref="Take(byte*)"/>
    public static byte[] Take(byte* bytes, nuint length)
    {
        var result = new ReadOnlySpan<byte>(bytes, (int)length).ToArray();
        NativeMemory.Free(bytes);
        return result;
    }

    /// <inheritdoc cref="Take(byte*)"/>
    public static List<string> Take(nint* list)
    {
        using var owned = new NativeStrings(list);
        List<string> texts = [];
        for (var at = list; *at != 0; at++)
            texts.Add(Decode((byte*)*at));
        return texts;
    }

    public void Dispose()
    {
        for (var at = Pointer; *at != 0; at++)
            NativeMemory.Free((void*)*at);
        NativeMemory.Free(Pointer);
    }
}
