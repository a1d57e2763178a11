namespace Strongroom.CloudHsmCli.Attributes;

/// <summary>How an attribute is written on the command line and in JSON.</summary>
internal enum AttributeForm
{
    /// <summary>"true" or "false".</summary>
    Flag,

    /// <summary>UTF-8 text.</summary>
    Text,

    /// <summary>"0x" and hexadecimal digits.</summary>
    Bytes,

    /// <summary>A decimal number.</summary>
    Number,

    /// <summary>A name from <see cref="KeyClass"/>.</summary>
    Class,

    /// <summary>A name from <see cref="KeyKind"/>.</summary>
    KeyType,

    /// <summary>A name from <see cref="Curve"/>.</summary>
    Curve,

    /// <summary>An EC point: 0x04…, without the OCTET STRING that PKCS#11 requires around it.</summary>
    Point,

    /// <summary>A date, YYYYMMDD.</summary>
    Date,

    /// <summary>A name from <see cref="MlDsaParameters"/>.</summary>
    ParameterSet,

    /// <summary>See <see cref="MechanismList"/>.</summary>
    Mechanisms,

    /// <summary>Attributes that another key must have.</summary>
    Template,
}
