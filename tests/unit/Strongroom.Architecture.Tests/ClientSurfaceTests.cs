using System.Reflection;
using Strongroom.Client;

namespace Strongroom.Architecture.Tests;

/// <summary>What other people's .NET programs see of the client library.</summary>
public sealed class ClientSurfaceTests
{
    [Fact]
    public void No_public_type_is_obsolete() =>
        Assert.DoesNotContain(typeof(HsmClient).Assembly.GetExportedTypes(), type =>
            !type.IsByRefLike && type.GetCustomAttribute<ObsoleteAttribute>() is not null
        );
}
