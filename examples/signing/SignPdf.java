import java.io.*;
import java.util.*;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.pdmodel.interactive.digitalsignature.PDSignature;
import org.bouncycastle.asn1.cms.AttributeTable;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.cms.*;
import org.bouncycastle.tsp.*;

/**
 * Adds a signature with an RFC 3161 timestamp to a PDF: SignPdf INPUT OUTPUT SIGN TIMESTAMP.
 * SIGN is a shell command that reads the document and writes a detached CMS signature.
 * TIMESTAMP is a shell command that reads a timestamp request and writes the response.
 */
public class SignPdf {
    public static void main(String[] arguments) throws Exception {
        try (var document = PDDocument.load(new File(arguments[0])); var output = new FileOutputStream(arguments[1])) {
            var signature = new PDSignature();
            signature.setFilter(PDSignature.FILTER_ADOBE_PPKLITE);
            signature.setSubFilter(PDSignature.SUBFILTER_ADBE_PKCS7_DETACHED);
            signature.setSignDate(Calendar.getInstance());
            document.addSignature(signature);
            var signing = document.saveIncrementalForExternalSigning(output);
            var signed = new CMSSignedData(run(arguments[2], signing.getContent().readAllBytes()));
            signing.setSignature(withTimestamp(signed, arguments[3]).getEncoded("DER"));
        }
    }

    static CMSSignedData withTimestamp(CMSSignedData signed, String command) throws Exception {
        var signer = signed.getSignerInfos().iterator().next();
        var generator = new TimeStampRequestGenerator();
        generator.setCertReq(true);
        var request = generator.generate(TSPAlgorithms.SHA256, java.security.MessageDigest.getInstance("SHA-256").digest(signer.getSignature()));
        var response = new TimeStampResponse(run(command, request.getEncoded()));
        response.validate(request);
        var attributes = new AttributeTable(new ASN1EncodableVector())
            .add(PKCSObjectIdentifiers.id_aa_signatureTimeStampToken, response.getTimeStampToken().toCMSSignedData().toASN1Structure());
        return CMSSignedData.replaceSigners(signed, new SignerInformationStore(SignerInformation.replaceUnsignedAttributes(signer, attributes)));
    }

    static byte[] run(String command, byte[] input) throws Exception {
        var process = new ProcessBuilder("sh", "-c", command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (var pipe = process.getOutputStream()) {
            pipe.write(input);
        }
        var output = process.getInputStream().readAllBytes();
        if (process.waitFor() != 0) {
            throw new IOException("Failed: " + command);
        }
        return output;
    }
}
